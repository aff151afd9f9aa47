// The steps of brokers that are no more than their requests to the controller: they register, serve, lead partitions, and come and go.

import { ask, type RequestStep, type Step } from '../script.ts';

export const FIRST = 7;
export const SECOND = 8;
export const THIRD = 9;
/** It says by itself where its replicas lie, when it likes: it has none of partitions whose epoch is asked for. */
export const REAL = 1;
/** Further than any metadata log gets: the broker has read all of it. */
const CAUGHT_UP = 1_000_000;

export const DIRECTORIES: Readonly<Record<number, readonly string[]>> = {
  [FIRST]: ['SYRGBGvEQQWcX-hKsXw3Dg', 'vZ3aVkzsTfKjCBcjMkeQEw'],
  [SECOND]: ['wPWPqEZTTOaG2zQXqnLzRw'],
  [THIRD]: ['XAu5Std5QOyXTW_ObmDuyw'],
};

export const toController = (
  name: string,
  api: string,
  body: object,
  more: Partial<RequestStep> = {},
): RequestStep => ({
  ...ask(name, api, body as NonNullable<RequestStep['body']>, more),
  listener: 'controller',
});

const clusterId: RequestStep = {
  api: 'DescribeCluster',
  version: 1,
  setup: true,
  save: { clusterId: 'clusterId' },
};

export const features = Object.entries({
  'eligible.leader.replicas.version': 1,
  'group.version': 1,
  'kraft.version': 1,
  'metadata.version': 33,
  'share.version': 2,
  'streams.version': 1,
  'transaction.version': 2,
}).map(([name, maxSupportedVersion]) => ({
  name,
  minSupportedVersion: name === 'metadata.version' ? 7 : 0,
  maxSupportedVersion,
}));

export function register(brokerId: number, incarnationId: string, more: object = {}): RequestStep {
  const body = {
    brokerId,
    clusterId: '$clusterId',
    incarnationId,
    listeners: [{ name: 'PLAINTEXT', host: 'localhost', port: 1, securityProtocol: 0 }],
    features,
    rack: null,
    logDirs: DIRECTORIES[brokerId],
    previousBrokerEpoch: -1,
    ...more,
  };
  return toController(`${brokerId} registers`, 'BrokerRegistration', body, {
    setup: true,
    save: { [`epoch${brokerId}`]: 'brokerEpoch' },
  });
}

export function heartbeat(name: string, brokerId: number, more: object = {}): RequestStep {
  return toController(`${brokerId} ${name}`, 'BrokerHeartbeat', {
    brokerId,
    brokerEpoch: `$epoch${brokerId}`,
    currentMetadataOffset: CAUGHT_UP,
    wantFence: false,
    wantShutDown: false,
    ...more,
  });
}

export const serves = (brokerId: number): RequestStep => heartbeat('serves', brokerId);
export const isFenced = (brokerId: number): RequestStep => heartbeat('is fenced', brokerId, { wantFence: true });

/** They register and serve. */
export const allServe: readonly Step[] = [
  clusterId,
  register(FIRST, 'hloYyovRSj-Y0Z7LtQuJ3A'),
  register(SECOND, 'J8aAPcfLQt2bqs1JT_rMgQ'),
  register(THIRD, 'vZ3aVkzsTfKjCBcjMkeQEw'),
  serves(FIRST),
  serves(SECOND),
  serves(THIRD),
];

export const allLeave: readonly Step[] = [FIRST, SECOND, THIRD].map((brokerId) =>
  toController(`${brokerId} leaves for good`, 'UnregisterBroker', { brokerId }),
);

/** A topic whose partitions lie on these brokers; its id is saved. */
export function assigned(
  name: string,
  replicas: readonly (readonly number[])[],
  configs: Readonly<Record<string, string>> = {},
): RequestStep {
  const topic = {
    name,
    numPartitions: -1,
    replicationFactor: -1,
    assignments: replicas.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds })),
    configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
  };
  return toController(
    '',
    'CreateTopics',
    { topics: [topic], timeoutMs: 30_000 },
    {
      setup: true,
      save: { [`${name.replace('@', '')}Id`]: 'topics.0.topicId' },
    },
  );
}

interface AskedIsr {
  readonly leaderEpoch: number;
  readonly partitionEpoch: number;
  readonly partitionIndex?: number;
  readonly leaderRecoveryState?: number;
  /** By broker id; what is not there is not told. */
  readonly epochs?: Readonly<Record<number, unknown>>;
}

/** What the leader says about who is in sync. */
export function inSync(
  name: string,
  leader: number,
  topic: string,
  isr: readonly number[],
  asked: AskedIsr,
): RequestStep {
  const { epochs = {}, partitionIndex = 0, ...more } = asked;
  const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId, brokerEpoch: epochs[brokerId] ?? -1 }));
  return toController(`${name}: ${leader} has ${isr.join()} in sync`, 'AlterPartition', {
    brokerId: leader,
    brokerEpoch: `$epoch${leader}`,
    topics: [{ topicId: `$${topic}Id`, partitions: [{ partitionIndex, newIsr: [], newIsrWithEpochs, ...more }] }],
  });
}

/** What the real broker has come to know. */
export const shown = (name: string, ...topics: readonly string[]): Step[] => [
  { settled: true },
  ask(`${name}, shown`, 'DescribeTopicPartitions', { topics: topics.map((topic) => ({ name: topic })) }),
];
