/**
 * The IPC messages that kill, restart, pause, isolate or heal a broker of `ottla --brokers N`.
 *
 *     serving broker ──request──> supervisor ──change──> target
 *     serving broker <──result─── supervisor <─changed── target
 *
 * Before each result, the supervisor sends the states of all brokers to every broker.
 */
import { errorMessage } from '../../base/error-text.ts';
import { OttlaError, type OttlaErrorCode } from '../../base/ottla-error.ts';
import type { FormatOptions } from '../../quorum/format.ts';
import type { BrokerAction } from '../../toolkit/control-api/brokers/broker-control.ts';
import type { LocalState } from '../../toolkit/public/cluster.ts';

/** The part of a broker's configuration that can differ between its starts. */
export interface MemberPlacement {
  readonly quorum: FormatOptions['quorum'];
  /** The settings that make the node a cluster member. */
  readonly flags: readonly (readonly [string, string])[];
}

export interface ChangeFailure {
  readonly code: OttlaErrorCode;
  readonly message: string;
}

export type ChangeCommand =
  | { readonly kind: 'change'; readonly id: number; readonly action: BrokerAction; readonly placement: MemberPlacement }
  | { readonly kind: 'states'; readonly states: ReadonlyMap<number, LocalState> }
  | { readonly kind: 'result'; readonly id: number; readonly failure: ChangeFailure | null };

export type ChangeReport =
  | { readonly kind: 'request'; readonly id: number; readonly nodeId: number; readonly action: BrokerAction }
  | {
      readonly kind: 'changed';
      readonly id: number;
      readonly state: LocalState;
      readonly failure: ChangeFailure | null;
    };

/** Resolves with null if the change succeeds. */
export function failureOf(change: Promise<void>): Promise<ChangeFailure | null> {
  return change.then(() => null, asFailure);
}

export function asFailure(error: unknown): ChangeFailure {
  return { code: error instanceof OttlaError ? error.code : 'OTTLA_CLUSTER_FAILED', message: errorMessage(error) };
}
