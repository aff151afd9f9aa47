/** The commands of a share coordinator's shard. An operation is a command that another component may request. */
import type { LeaderEpoch, Offset } from '../../base/flavor.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { ErrorName } from '../../wire/errors.ts';
import type {
  SharePartitionKey,
  ShareState,
  ShareStateResult,
  ShareStateSummary,
  ShareStateUpdate,
} from './share-state.ts';

interface OperationArguments {
  initialize: { readonly stateEpoch: number; readonly startOffset: Offset };
  read: { readonly leaderEpoch: LeaderEpoch };
  write: { readonly update: ShareStateUpdate };
  'read-summary': unknown;
  delete: unknown;
}

export interface OperationValues {
  initialize: null;
  read: ShareState;
  write: null;
  'read-summary': ShareStateSummary;
  delete: null;
}

export type OperationKind = keyof OperationValues;

export type ShareOperation<Kind extends OperationKind = OperationKind> = {
  [K in Kind]: { readonly kind: K; readonly key: SharePartitionKey } & OperationArguments[K];
}[Kind];

export type OperationResult<Kind extends OperationKind = OperationKind> = ShareStateResult<OperationValues[Kind]>;

/** Runs operations on one broker's share coordinator. */
export interface ShareCoordinator {
  /** The partition of `__share_group_state` that owns the key. */
  partitionFor(key: SharePartitionKey): number;
  /** Resolves once everything that the result depends on is committed. Never rejects. */
  run<Operation extends ShareOperation>(operation: Operation): Promise<OperationResult<Operation['kind']>>;
}

export type ShareCommand =
  | ShareOperation
  | { readonly kind: 'delete-topics'; readonly topicIds: ReadonlySet<Uuid> }
  /** Responds with the lowest offset that a replay needs, which is infinite if the shard has no state. */
  | { readonly kind: 'first-needed-offset' }
  /** One step of the periodic pass that snapshots cold share partitions and deletes those whose topic is gone. */
  | { readonly kind: 'sweep' };

export type ShareResponse = ShareStateResult<OperationValues[OperationKind] | Offset>;

export function failure(error: ErrorName, message: string | null): ShareStateResult<never> {
  return { kind: 'failed', error, message };
}
