/**
 * Connects the brokers of `ottla --brokers N --kerberos` to the KDC. It runs in the supervisor, so that it outlives
 * every broker.
 *
 *     serving broker ──kdc-request──> supervisor ──kdc-refusal──> one running broker
 *     serving broker <──kdc-result─── supervisor
 */
import type { ChildProcess } from 'node:child_process';
import { fieldText } from '../../base/event-log.ts';
import { ClusterError } from '../../node/public-errors.ts';
import type { KdcControl } from '../../toolkit/control-api/kdc/kdc-control.ts';
import type { KdcChange, KdcStatus } from '../../toolkit/public/kerberos.ts';
import { asFailure, type ChangeFailure } from './change-messages.ts';

/** Clients can cause refusals at will, so these must not queue up for a broker process that does not read them. */
const UNSENT_REFUSALS_MAX = 100;

export interface KdcRequest {
  readonly kind: 'kdc-request';
  readonly id: number;
  readonly change: KdcChange | 'reset';
}

export type KdcCommand =
  | { readonly kind: 'kdc-result'; readonly id: number; readonly result: KdcStatus | ChangeFailure }
  | { readonly kind: 'kdc-refusal'; readonly cause: string };

/** Runs in the supervisor, and returns the response. */
export async function serveKdcRequest(kdc: KdcControl, { id, change }: KdcRequest): Promise<KdcCommand> {
  const status = change === 'reset' ? kdc.reset().then(() => kdc.change({})) : kdc.change(change);
  return { kind: 'kdc-result', id, result: await status.catch(asFailure) };
}

/** Runs in the supervisor. */
export function forwardRefusals(kdc: KdcControl, runningBroker: () => ChildProcess | null): void {
  const unsent = new WeakMap<ChildProcess, number>();
  kdc.onRefusal = (cause) => {
    const child = runningBroker();
    if (child === null) return;
    const count = unsent.get(child) ?? 0;
    if (count >= UNSENT_REFUSALS_MAX) return;
    unsent.set(child, count + 1);
    const command: KdcCommand = { kind: 'kdc-refusal', cause: fieldText(cause) };
    child.send(command, () => unsent.set(child, unsent.get(child)! - 1));
  };
}

/** The supervisor's KDC, as a broker process sees it. */
export class SupervisorKdc implements KdcControl {
  onRefusal: KdcControl['onRefusal'] = () => {};
  readonly #report: (request: KdcRequest) => void;
  readonly #pending = new Map<number, (result: KdcStatus | ChangeFailure) => void>();
  #nextId = 0;

  constructor(report: (request: KdcRequest) => void) {
    this.#report = report;
  }

  async change(change: KdcRequest['change']): Promise<KdcStatus> {
    const id = this.#nextId++;
    const result = await new Promise<KdcStatus | ChangeFailure>((resolve) => {
      this.#pending.set(id, resolve);
      this.#report({ kind: 'kdc-request', id, change });
    });
    this.#pending.delete(id);
    if ('code' in result) throw new ClusterError(result.message, { code: result.code });
    return result;
  }

  async reset(): Promise<void> {
    await this.change('reset');
  }

  receive(command: KdcCommand): void {
    if (command.kind === 'kdc-refusal') this.onRefusal(command.cause);
    else this.#pending.get(command.id)?.(command.result);
  }
}
