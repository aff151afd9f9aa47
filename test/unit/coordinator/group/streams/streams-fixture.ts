// Streams groups in a shard: heartbeats in, records out. The group `g` has one stateful subtopology that reads the topic `t`.
import type { BrokerEvent } from '../../../../../src/base/event-log.ts';
import type { GroupCommand, GroupDecision } from '../../../../../src/coordinator/group/commands.ts';
import { type GroupRecord, groupRecordCodec } from '../../../../../src/coordinator/group/group-records.ts';
import type {
  StreamsHeartbeatInput,
  StreamsHeartbeatResult,
} from '../../../../../src/coordinator/group/streams/streams-commands.ts';
import type { StreamsGroup } from '../../../../../src/coordinator/group/streams/streams-group.ts';
import type {
  StreamsGroupConfig,
  StreamsGroupSettings,
} from '../../../../../src/coordinator/group/streams/streams-group-config.ts';
import type { MetadataImage } from '../../../../../src/metadata/metadata-image.ts';
import { imageOf } from '../consumer-group-fixture.ts';
import { ShardFixture, testConfig } from '../shard-fixture.ts';
import { subtopology } from '../streams-records.ts';

const changelog = { name: 'log', partitions: 0, replicationFactor: 0, topicConfigs: [] };
export const TOPOLOGY = {
  epoch: 0,
  subtopologies: [subtopology('0', { sourceTopics: ['t'], stateChangelogTopics: [changelog] })],
};

export function running(active: number[] = [], standby: number[] = []) {
  const list = (partitions: number[]) => (partitions.length === 0 ? [] : [{ subtopologyId: '0', partitions }]);
  return { activeTasks: list(active), standbyTasks: list(standby), warmupTasks: [] };
}

/** The fields that a member must send when it joins. */
export function joining(memberId: string): Partial<StreamsHeartbeatInput> {
  return { rebalanceTimeoutMs: 60_000, processId: memberId, topology: TOPOLOGY, ...running() };
}

export function heartbeatOf(memberId: string, memberEpoch: number, more: Partial<StreamsHeartbeatInput>) {
  const input: StreamsHeartbeatInput = {
    ...{ groupId: 'g', memberId, memberEpoch, endpointInformationEpoch: 0, rebalanceTimeoutMs: -1 },
    ...{ instanceId: null, rackId: null, topology: null, processId: null, userEndpoint: null, clientTags: null },
    ...{ activeTasks: null, standbyTasks: null, warmupTasks: null, taskOffsets: null, taskEndOffsets: null },
    shutdownApplication: false,
    ...more,
  };
  return { kind: 'streamsHeartbeat', input, client: { clientId: 'c', clientHost: '/127.0.0.1' } } as const;
}

/** What a shard reads from outside. A restarted shard shares it with its predecessor. */
export class World {
  image: MetadataImage = imageOf();
  settings: StreamsGroupSettings;

  constructor(partitionCount: number, settings: Partial<StreamsGroupSettings> = {}) {
    this.settings = { ...testConfig.streams.settingsOf('g'), ...settings };
    this.setTopics({ t: partitionCount, log: partitionCount });
  }

  setTopics(counts: Readonly<Record<string, number>>): void {
    const topics = Object.entries(counts).map(([name, partitionCount]) => ({ name, partitionCount }));
    this.image = { ...imageOf(...topics), highestOffset: this.image.highestOffset + 1 };
  }
}

export class StreamsFixture extends ShardFixture {
  readonly world: World;
  readonly events: BrokerEvent[] = [];

  constructor(world: World, config: Partial<StreamsGroupConfig> = {}) {
    super({
      streams: { ...testConfig.streams, ...config, settingsOf: () => world.settings, image: () => world.image },
    });
    this.world = world;
  }

  override handle(command: GroupCommand): GroupDecision {
    const decision = super.handle(command);
    this.events.push(...(decision.events ?? []));
    return decision;
  }

  beat(memberId: string, memberEpoch: number, more: Partial<StreamsHeartbeatInput> = {}): StreamsHeartbeatResult {
    this.written.length = 0;
    // The kind of command determines the response type (see GroupResponses).
    return this.handle(heartbeatOf(memberId, memberEpoch, more)).response as StreamsHeartbeatResult;
  }

  joins(memberId: string, more: Partial<StreamsHeartbeatInput> = {}): StreamsHeartbeatResult {
    return this.beat(memberId, 0, { ...joining(memberId), ...more });
  }

  get group(): StreamsGroup {
    this.registry.take(this.nextOffset);
    const group = this.shard.streamsGroup('g', this.nextOffset);
    if (typeof group === 'string') throw new Error(group);
    return group;
  }

  /** Returns a shard that has loaded these records, by default the whole log, from their bytes. */
  restarted(records: readonly GroupRecord[] = this.logged.map(({ record }) => record)): StreamsFixture {
    const again = new StreamsFixture(this.world, this.config.streams);
    again.nowMs = this.nowMs;
    const encoded = records.map((record) => groupRecordCodec.encode(record));
    return again.load(...encoded.map(({ key, value }) => groupRecordCodec.decode(key, value)));
  }
}
