// A share group service over one coordinator partition in memory, with a share coordinator that a test controls.
import { silentLogger } from '../../../../src/base/logger.ts';
import type { ShareGroupConfig } from '../../../../src/coordinator/group/share/share-group-config.ts';
import { ShareGroupService } from '../../../../src/coordinator/group/share/share-group-service.ts';
import type {
  SharePartitionKey,
  ShareStateResult,
  ShareStateStore,
} from '../../../../src/coordinator/share-state/share-state.ts';
import type { MetadataImage } from '../../../../src/metadata/metadata-image.ts';
import { budgetOf } from '../../../support/budgets.ts';
import type { MemoryPartitions } from '../support.ts';
import { imageOf } from './consumer-group-fixture.ts';
import { ServiceFixture } from './service-fixture.ts';
import { testConfig } from './shard-fixture.ts';

const nameOf = ({ topicId, partition }: SharePartitionKey) => `${topicId.replace(/_+A$/, '')}${partition}`;

export class FakeShareState implements ShareStateStore {
  /** By topic name and partition, such as `t0`. */
  readonly states = new Map<string, { stateEpoch: number; startOffset: number }>();
  readonly failing = new Set<string>();
  /** While this is an array, calls wait in it. */
  held: (() => void)[] | null = null;

  initialize(key: SharePartitionKey, state: { stateEpoch: number; startOffset: number }) {
    return this.#call(key, (name) => {
      if ((this.states.get(name)?.stateEpoch ?? 0) > state.stateEpoch) return 'FENCED_STATE_EPOCH';
      this.states.set(name, state);
      return null;
    });
  }

  delete(key: SharePartitionKey) {
    return this.#call(key, (name) => {
      this.states.delete(name);
      return null;
    });
  }

  async readSummary(key: SharePartitionKey) {
    const { stateEpoch = 0, startOffset = -1 } = this.states.get(nameOf(key)) ?? {};
    return { kind: 'done', value: { stateEpoch, startOffset, leaderEpoch: 0, deliveryCompleteCount: 1 } } as const;
  }

  read(): never {
    throw new Error('the group coordinator does not read share state');
  }

  write(): never {
    throw new Error('the group coordinator does not write share state');
  }

  startOffsets(): Record<string, number> {
    return Object.fromEntries([...this.states].map(([name, { startOffset }]) => [name, startOffset]));
  }

  async #call(
    key: SharePartitionKey,
    apply: (name: string) => 'FENCED_STATE_EPOCH' | null,
  ): Promise<ShareStateResult<null>> {
    const { held } = this;
    if (held !== null) await new Promise<void>((resolve) => held.push(resolve));
    const error = this.failing.has(nameOf(key)) ? 'COORDINATOR_NOT_AVAILABLE' : apply(nameOf(key));
    return error === null ? { kind: 'done', value: null } : { kind: 'failed', error, message: null };
  }
}

interface Options {
  readonly config?: Partial<ShareGroupConfig>;
  readonly log?: MemoryPartitions;
  readonly store?: FakeShareState;
}

export class ShareFixture {
  image: MetadataImage = imageOf({ name: 't', partitionCount: 2 });
  readonly base: ServiceFixture;
  readonly store: FakeShareState;
  readonly service: ShareGroupService;
  readonly #epochs = new Map<string, number>();

  private constructor({ config, log, store = new FakeShareState() }: Options) {
    const image = () => this.image;
    this.base = new ServiceFixture({
      config: { share: { ...testConfig.share, image, ...config } },
      ...(log && { log }),
    });
    this.store = store;
    this.service = new ShareGroupService({
      shards: this.base.service.shards,
      store,
      image,
      endOffsetOf: async ({ partition }) =>
        partition === 0 ? { kind: 'done', value: 10 } : { kind: 'failed', error: 'LEADER_NOT_AVAILABLE' },
      timer: this.base.time,
      timeBudget: budgetOf(this.base.time),
      logger: silentLogger,
      retryIntervalMs: 30_000,
    });
  }

  static async start(options: Options = {}): Promise<ShareFixture> {
    const fixture = new ShareFixture(options);
    await fixture.base.service.load(0, 1);
    return fixture;
  }

  /** Sends a heartbeat with the member's last epoch, and lets the work that it starts run. */
  async beat(memberId: string, { memberEpoch = this.#epochs.get(memberId) ?? 0, topics = ['t'] } = {}) {
    const input = { groupId: 'g', memberId, memberEpoch, rackId: null, subscribedTopicNames: topics };
    const result = await this.service.heartbeat(input, { clientId: 'c', clientHost: '/127.0.0.1' });
    if (result.error === 'NONE') this.#epochs.set(memberId, Math.max(0, result.memberEpoch));
    await settle();
    return result;
  }

  /** Returns the member's partitions after a heartbeat. */
  async assigned(memberId: string, topics = ['t']): Promise<string[]> {
    const { assignment } = await this.beat(memberId, { topics });
    return assignment!.flatMap(({ topicId, partitions }) =>
      partitions.map((partition) => nameOf({ groupId: 'g', topicId, partition })),
    );
  }

  leave(memberId: string) {
    return this.beat(memberId, { memberEpoch: -1 });
  }

  async advance(ms: number): Promise<void> {
    await this.base.time.pass(ms);
    await settle();
  }

  memberIds(): string[] | string {
    const described = this.service.describe('g');
    return described.kind === 'done' ? described.value.members.map(({ memberId }) => memberId) : described.error;
  }
}

export function settle(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}
