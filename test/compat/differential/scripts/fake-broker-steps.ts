// Steps for fake brokers, which exist only as requests to the controller. They register, are unfenced, lead partitions, leave and return.

import { ask, type RequestStep, type Step } from '../script.ts';

export const FIRST = 7;
export const SECOND = 8;
export const THIRD = 9;
/** The real broker reports its replicas' directories at unpredictable times, so it hosts no partition whose epoch is compared. */
export const REAL = 1;
/** An offset beyond the end of any metadata log, so the broker counts as caught up. */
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

/** Registers and unfences the fake brokers. */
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

/** Creates a topic with this replica assignment and saves its id. */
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
  /** Broker epochs by broker id. No epoch is reported for a broker without an entry. */
  readonly epochs?: Readonly<Record<number, unknown>>;
}

/** Builds the leader's request to change the ISR. */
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

/** Describes the topics once the real broker has caught up with the controller. */
export const shown = (name: string, ...topics: readonly string[]): Step[] => [
  { settled: true },
  ask(`${name}, shown`, 'DescribeTopicPartitions', { topics: topics.map((topic) => ({ name: topic })) }),
];
