// The APIs of the share coordinator (KIP-932), which brokers send to each other.

import type { Body } from '../../../support/clients/raw-client.ts';
import { ask, createTopic, eachVersion, type RequestStep, type Script, UNKNOWN_ID, ZERO_ID } from '../script.ts';

const [INITIALIZE, READ, WRITE, DELETE, SUMMARY] = [
  'InitializeShareGroupState',
  'ReadShareGroupState',
  'WriteShareGroupState',
  'DeleteShareGroupState',
  'ReadShareGroupStateSummary',
] as const;
export const shareStateApis = [INITIALIZE, READ, WRITE, SUMMARY, DELETE];

const [AVAILABLE, ACKNOWLEDGED, ARCHIVING, ARCHIVED] = [0, 2, 3, 4];
const unordered = ['results.*.partitions', 'results'];

type Batch = readonly [firstOffset: number, lastOffset: number, deliveryState: number, deliveryCount: number];

function about(groupId: string, partition: Body, topicId = '$tId'): Body {
  return { groupId, topics: [{ topicId, partitions: [{ partition: 0, ...partition }] }] };
}

function batches(...list: readonly Batch[]): Body {
  return {
    stateBatches: list.map(([firstOffset, lastOffset, deliveryState, deliveryCount]) => ({
      firstOffset,
      lastOffset,
      deliveryState,
      deliveryCount,
    })),
  };
}

/** Sends a request about partition 0, and then reads the state that it has left. */
function changing(name: string, api: string, groupId: string, fields: Body, leaderEpoch = 0): RequestStep[] {
  return [
    ask(name, api, about(groupId, fields)),
    ask(`summary after ${name}`, SUMMARY, about(groupId, {})),
    ask(`state after ${name}`, READ, about(groupId, { leaderEpoch })),
  ];
}

/** Apache Kafka's share coordinator learns of a topic a moment after the broker does. */
const topic: readonly RequestStep[] = [
  createTopic('@t', { partitions: 3 }),
  ask('', SUMMARY, about('@any', {}), { setup: true, until: { path: 'results.0.partitions.0.errorCode', is: 0 } }),
];

const lifecycle: Script = {
  name: 'share-state',
  steps: [
    ...topic,
    ask('a key', 'FindCoordinator', { keyType: 2, coordinatorKeys: [`@g:${UNKNOWN_ID}:0`] }),
    ask('unusual keys', 'FindCoordinator', {
      keyType: 2,
      coordinatorKeys: [
        ...[':0', ':-1', ':+07', ':0::', '==:0', '=:0', 'AA:0', ':2147483647', ':2147483648', ':1.0', ': 1', ':'].map(
          (end) => `@g:${UNKNOWN_ID}${end}`,
        ),
        ...['a:b', '', ' ', ':'].map((groupId) => `${groupId}:${UNKNOWN_ID}:0`),
      ],
    }),
    ...eachVersion(SUMMARY, () => ({ name: 'no state', body: about('@g', {}) })),
    ...[READ, WRITE, DELETE].map((api) => ask('no state', api, about('@g', {}))),
    ...changing('no start offset', INITIALIZE, '@g', { stateEpoch: 1, startOffset: -1 }),
    ...changing('a write without one', WRITE, '@g', {
      stateEpoch: 1,
      startOffset: -1,
      ...batches([0, 4, AVAILABLE, 1]),
    }),
    ...eachVersion(WRITE, (version) => ({
      body: about('@g', {
        stateEpoch: 1,
        startOffset: version,
        deliveryCompleteCount: 3,
        ...batches([7, 9, ACKNOWLEDGED, 1]),
      }),
    })).flatMap((write) => [
      write,
      ...eachVersion(SUMMARY, () => ({ name: `after v${write.version}`, body: about('@g', {}) })),
    ]),
    ...changing('a new leader', READ, '@g', { leaderEpoch: 5 }, 5),
    ...changing('an old leader reads', READ, '@g', { leaderEpoch: 4 }, 5),
    ...changing('an old leader writes', WRITE, '@g', { stateEpoch: 1, leaderEpoch: 4, startOffset: 50 }, 5),
    ...changing('an old state epoch', WRITE, '@g', { stateEpoch: 0, leaderEpoch: 5, startOffset: 50 }, 5),
    ...changing('both epochs are old', WRITE, '@g', { stateEpoch: 0, leaderEpoch: 4, startOffset: 50 }, 5),
    ...changing('both epochs are ahead', WRITE, '@g', { stateEpoch: 9, leaderEpoch: 9, startOffset: 2 }, 5),
    ...changing('an old initialization', INITIALIZE, '@g', { stateEpoch: 0, startOffset: 70 }, 5),
    ...changing('the same initialization', INITIALIZE, '@g', { stateEpoch: 1, startOffset: 70 }, 4),
    ...changing('a reset to an earlier offset', INITIALIZE, '@g', { stateEpoch: 2, startOffset: 3 }, 6),
    ...changing('a deletion', DELETE, '@g', {}),
    ...changing('epochs start again', INITIALIZE, '@g', { stateEpoch: 0, startOffset: 0 }),
  ],
};

const writing = (name: string, startOffset: number, deliveryCompleteCount: number, ...list: readonly Batch[]) =>
  changing(name, WRITE, '@g', { startOffset, deliveryCompleteCount, ...batches(...list) });

const merging: Script = {
  name: 'share-state-merging',
  steps: [
    ...topic,
    ask('', INITIALIZE, about('@g', { startOffset: 10 })),
    ...writing('out of order', 10, 0, [30, 39, AVAILABLE, 1], [10, 19, AVAILABLE, 1]),
    ...writing('filling the gap', 10, 0, [20, 29, AVAILABLE, 1]),
    ...writing('a higher state', 10, 3, [14, 16, ACKNOWLEDGED, 1]),
    ...writing('a lower state and count', 10, 1, [12, 18, AVAILABLE, 1], [10, 39, ARCHIVED, 0]),
    ...writing('a higher count with a lower state', 10, 3, [16, 22, AVAILABLE, 2]),
    ...writing('overlaps in one write', 10, 9, [25, 45, ARCHIVING, 2], [28, 30, ARCHIVED, 2], [24, 29, AVAILABLE, 3]),
    ...writing('a start offset inside a batch', 15, 2),
    ...writing('an earlier start offset', 11, 30, [0, 17, ARCHIVED, 5]),
    ...writing('an unknown state and a negative count', 15, -1, [50, 51, 9, 1], [60, 61, AVAILABLE, -1]),
    ...writing('a start offset after all batches', 100, 0),
  ],
};

const fieldsOf: Readonly<Record<string, readonly string[]>> = {
  [INITIALIZE]: ['partition', 'stateEpoch'],
  [READ]: ['partition', 'leaderEpoch'],
  [WRITE]: ['partition', 'leaderEpoch', 'stateEpoch'],
  [SUMMARY]: ['partition', 'leaderEpoch'],
  [DELETE]: ['partition'],
};

const ofTopic = (topicId: string, ...partitions: number[]) => ({
  topicId,
  partitions: partitions.map((partition) => ({ partition })),
});

const badInput: Script = {
  name: 'share-state-bad-input',
  steps: [
    ...topic,
    ...shareStateApis.flatMap((api) => [
      ask('several partitions', api, { groupId: '@g', topics: [ofTopic('$tId', 2, 0, 1)] }, { unordered }),
      ...fieldsOf[api]!.map((field) => ask(`a negative ${field}`, api, about('@g', { [field]: -1 }))),
      ask('an unknown partition', api, about('@g', { partition: 3 })),
      ask('an unknown topic', api, about('@g', {}, UNKNOWN_ID)),
      ask('the zero id', api, about('@g', {}, ZERO_ID)),
      ask('an empty group id', api, about('', {})),
      ask('a blank group id', api, about(' ', {})),
      ask('no topics', api, { groupId: '@g', topics: [] }),
      ask('a topic without partitions', api, { groupId: '@g', topics: [ofTopic('$tId', 0), ofTopic(UNKNOWN_ID)] }),
      ask('a partition twice', api, { groupId: '@g', topics: [ofTopic('$tId', 1, 1)] }),
      ask('a topic twice', api, { groupId: '@g', topics: [ofTopic('$tId', 0), ofTopic('$tId', 1, 7)] }, { unordered }),
    ]),
    ask('a start offset below -1', INITIALIZE, about('@low', { startOffset: -7 })),
    ask('a start offset below -1', SUMMARY, about('@low', {})),
  ],
};

export const shareStateScripts: readonly Script[] = [lifecycle, merging, badInput];
