/**
 * Routes each operation on a share partition's state to its share coordinator, which is the broker that leads the key's
 * partition of `__share_group_state`. If that is this broker, the operation is a function call.
 *
 * An operation is retried while the coordinator is missing, loading or unreachable. Every operation may be repeated, so
 * it is also retried if its outcome is unknown.
 */
import { Backoffs } from '../base/backoffs.ts';
import type { Clock, Timer } from '../base/clock.ts';
import { errorMessage } from '../base/error-text.ts';
import type { LeaderEpoch } from '../base/flavor.ts';
import {
  failure,
  type OperationResult,
  type ShareCoordinator,
  type ShareOperation,
} from '../coordinator/share-state/commands.ts';
import {
  SHARE_STATE_TOPIC,
  type SharePartitionKey,
  type ShareStateStore,
  type ShareStateSummary,
  type ShareStateUpdate,
} from '../coordinator/share-state/share-state.ts';
import { type MetadataImage, NO_LEADER } from '../metadata/metadata-image.ts';
import type { ErrorName } from '../wire/errors.ts';
import type { RemoteShareState } from './remote-share-state.ts';

export interface RoutedShareStateOptions {
  readonly brokerId: number;
  readonly local: ShareCoordinator;
  readonly remote: Pick<RemoteShareState, 'run'>;
  readonly image: () => MetadataImage;
  /** Creates `__share_group_state`. Rejects with a KafkaError. */
  readonly createTopic: () => Promise<void>;
  readonly clock: Clock;
  readonly timer: Timer;
}

/** No retry starts after this time. It outlasts a broker's session, and leaves half of a client's request timeout. */
const RETRY_TIMEOUT_MS = 15_000;
/** The first backoff is short, because a new partition of the internal topic loads within milliseconds. */
const BACKOFF_MIN_MS = 5;
const BACKOFF_MAX_MS = 500;
const PENDING_COUNT_MAX = 100_000;
const RETRIABLE_ERRORS: readonly ErrorName[] = [
  'COORDINATOR_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'NOT_COORDINATOR',
];

export class RoutedShareState implements ShareStateStore {
  readonly #options: RoutedShareStateOptions;
  readonly #backoffs: Backoffs;
  #pendingCount = 0;

  constructor(options: RoutedShareStateOptions) {
    this.#options = options;
    this.#backoffs = new Backoffs(options.timer);
  }

  initialize(
    key: SharePartitionKey,
    { stateEpoch, startOffset }: Pick<ShareStateSummary, 'stateEpoch' | 'startOffset'>,
  ): Promise<OperationResult<'initialize'>> {
    return this.#run({ kind: 'initialize', key, stateEpoch, startOffset });
  }

  read(key: SharePartitionKey, leaderEpoch: LeaderEpoch): Promise<OperationResult<'read'>> {
    return this.#run({ kind: 'read', key, leaderEpoch });
  }

  write(key: SharePartitionKey, update: ShareStateUpdate): Promise<OperationResult<'write'>> {
    return this.#run({ kind: 'write', key, update });
  }

  readSummary(key: SharePartitionKey): Promise<OperationResult<'read-summary'>> {
    return this.#run({ kind: 'read-summary', key });
  }

  delete(key: SharePartitionKey): Promise<OperationResult<'delete'>> {
    return this.#run({ kind: 'delete', key });
  }

  /** Ends all retries. An attempt in flight ends when the local coordinator and the connections are closed. */
  close(): void {
    this.#backoffs.close();
  }

  async #run<Operation extends ShareOperation>(operation: Operation): Promise<OperationResult<Operation['kind']>> {
    if (this.#pendingCount >= PENDING_COUNT_MAX) {
      return unavailable(`${PENDING_COUNT_MAX} operations are already waiting for share coordinators.`);
    }
    const { clock } = this.#options;
    const deadlineMs = clock.monotonicMs() + RETRY_TIMEOUT_MS;
    this.#pendingCount++;
    try {
      for (let backoffMs = BACKOFF_MIN_MS; !this.#backoffs.isClosed; backoffMs *= 2) {
        const result = await this.#attempt(operation);
        if (result.kind === 'done' || !this.#isRetriable(result.error, operation.key)) return result;
        if (clock.monotonicMs() >= deadlineMs) return result;
        await this.#backoffs.wait(Math.min(backoffMs, BACKOFF_MAX_MS));
      }
      return unavailable('The broker is stopping.');
    } finally {
      this.#pendingCount--;
    }
  }

  #attempt<Operation extends ShareOperation>(operation: Operation): Promise<OperationResult<Operation['kind']>> {
    const { image, brokerId, local, remote } = this.#options;
    const topic = image().topicsByName.get(SHARE_STATE_TOPIC);
    if (topic === undefined) return this.#createTopic();
    const partition = local.partitionFor(operation.key);
    const leader = topic.partitions.get(partition)?.leader ?? NO_LEADER;
    if (leader === brokerId) return local.run(operation);
    if (leader !== NO_LEADER) return remote.run(leader, operation);
    return Promise.resolve(unavailable(`${SHARE_STATE_TOPIC}-${partition} has no leader. Start its brokers.`));
  }

  /** Always returns a retriable failure, so that the next attempt finds the coordinator in the metadata. */
  async #createTopic(): Promise<OperationResult<never>> {
    try {
      await this.#options.createTopic();
      return unavailable(`${SHARE_STATE_TOPIC} is being created.`);
    } catch (error) {
      return unavailable(`${SHARE_STATE_TOPIC} cannot be created: ${errorMessage(error)}`);
    }
  }

  #isRetriable(error: ErrorName, { topicId, partition }: SharePartitionKey): boolean {
    if (error !== 'UNKNOWN_TOPIC_OR_PARTITION') return RETRIABLE_ERRORS.includes(error);
    // If this broker knows the partition, either the coordinator's metadata or this broker's is about to catch up.
    return this.#options.image().topicsById.get(topicId)?.partitions.has(partition) === true;
  }
}

function unavailable(message: string): OperationResult<never> {
  return failure('COORDINATOR_NOT_AVAILABLE', message);
}
