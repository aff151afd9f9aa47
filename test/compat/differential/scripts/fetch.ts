// Fetch, with sessions and without.

import { versionsOf } from '../../../support/clients/raw-client.ts';
import {
  batch,
  createTopic,
  eachVersion,
  produce,
  type RequestStep,
  type Script,
  UNKNOWN_ID,
  ZERO_ID,
} from '../script.ts';
import { fetching, reading, single } from './record-requests.ts';

const FAR_OFFSET = 2 ** 53 - 1;

const BATCH_BYTES = batch({ count: 2 }).length;

const fetchScript: Script = {
  name: 'fetch',
  steps: [
    createTopic('@t', { partitions: 2 }),
    createTopic('@u'),
    createTopic('@empty'),
    ...produce('@t', 0, batch({ count: 2 }), batch({ count: 2 }), batch({ count: 2 })),
    ...produce('@u', 0, batch({ count: 3 })),
    ...eachVersion('Fetch', () => ({ body: fetching(single({ fetchOffset: 0 })) })),
    ...eachVersion('Fetch', () => ({ name: 'within a batch', body: fetching(single({ fetchOffset: 3 })) })),
    ...eachVersion('Fetch', () => ({ name: 'at the end', body: fetching(single({ fetchOffset: 6 })) })),
    ...eachVersion('Fetch', () => ({ name: 'behind the end', body: fetching(single({ fetchOffset: 7 })) })),
    ...eachVersion('Fetch', () => ({ name: 'offset -1', body: fetching(single({ fetchOffset: -1 })) })),
    ...eachVersion('Fetch', () => ({ name: 'far offset', body: fetching(single({ fetchOffset: FAR_OFFSET })) })),
    ...eachVersion('Fetch', () => ({
      name: 'an empty log',
      body: fetching([reading('@empty', '$emptyId', { fetchOffset: 0 })]),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'unknown topic',
      body: fetching([reading('@missing', UNKNOWN_ID, { fetchOffset: 0 })]),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'unknown and known topic',
      body: fetching([reading('@missing', UNKNOWN_ID, { fetchOffset: 0 }), ...single({ fetchOffset: 4 })]),
      unordered: ['responses'],
    })),
    ...eachVersion('Fetch', () => ({ name: 'no topic', body: fetching([reading('', ZERO_ID, { fetchOffset: 0 })]) })),
    ...eachVersion('Fetch', () => ({
      name: 'unknown partition',
      body: fetching(single({ partition: 2, fetchOffset: 0 })),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'negative partition',
      body: fetching(single({ partition: -1, fetchOffset: 0 })),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'one byte of a partition',
      body: fetching(single({ fetchOffset: 0, partitionMaxBytes: 1 })),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'no byte of a partition',
      body: fetching(single({ fetchOffset: 0, partitionMaxBytes: 0 })),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'negative bytes of a partition',
      body: fetching(single({ fetchOffset: 0, partitionMaxBytes: -1 })),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'a batch and a half',
      body: fetching(single({ fetchOffset: 0, partitionMaxBytes: BATCH_BYTES + 40 })),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'two batches',
      body: fetching(single({ fetchOffset: 0, partitionMaxBytes: 2 * BATCH_BYTES })),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'one byte in all',
      body: fetching([...single({ fetchOffset: 0 }), reading('@u', '$uId', { fetchOffset: 0 })], { maxBytes: 1 }),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'no byte in all',
      body: fetching(single({ fetchOffset: 0 }), { maxBytes: 0 }),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'negative bytes in all',
      body: fetching(single({ fetchOffset: 0 }), { maxBytes: -1 }),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'a batch and a half in all',
      body: fetching([...single({ fetchOffset: 0 }), reading('@u', '$uId', { fetchOffset: 0 })], {
        maxBytes: BATCH_BYTES + 40,
      }),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'more than there is',
      body: fetching(single({ fetchOffset: 0 }), { maxWaitMs: 20, minBytes: 1_000_000 }),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'negative wait',
      body: fetching(single({ fetchOffset: 6 }), { maxWaitMs: -1, minBytes: 1 }),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'negative least bytes',
      body: fetching(single({ fetchOffset: 6 }), { minBytes: -1 }),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'committed only',
      body: fetching(single({ fetchOffset: 2 }), { isolationLevel: 1 }),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'unknown isolation',
      body: fetching(single({ fetchOffset: 2 }), { isolationLevel: 2 }),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'the same partition twice',
      body: fetching(single({ fetchOffset: 0 }).concat(single({ fetchOffset: 4 }))),
    })),
    ...eachVersion('Fetch', () => ({ name: 'nothing', body: fetching([]) })),
    ...eachVersion('Fetch', () => ({
      name: 'leader epoch 0',
      body: fetching(single({ fetchOffset: 4, currentLeaderEpoch: 0 })),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'future leader epoch',
      body: fetching(single({ fetchOffset: 4, currentLeaderEpoch: 1 })),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'negative leader epoch',
      body: fetching(single({ fetchOffset: 4, currentLeaderEpoch: -2 })),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'last epoch 0',
      body: fetching(single({ fetchOffset: 4, lastFetchedEpoch: 0 })),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'last epoch 5',
      body: fetching(single({ fetchOffset: 4, lastFetchedEpoch: 5 })),
    })),
    ...eachVersion('Fetch', () => ({ name: 'a rack', body: fetching(single({ fetchOffset: 4 }), { rackId: 'far' }) })),
    ...eachVersion('Fetch', () => ({
      name: 'as the debugging consumer',
      body: fetching(single({ fetchOffset: 4 }), { replicaId: -2, replicaState: { replicaId: -2 } }),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'as a replica that is none',
      body: fetching(single({ fetchOffset: 4 }), { replicaId: 7, replicaState: { replicaId: 7, replicaEpoch: 1 } }),
    })),
    ...eachVersion('Fetch', () => ({
      name: 'another cluster',
      body: fetching(single({ fetchOffset: 4 }), { clusterId: 'another' }),
    })),
    ...[4, 12, 18].flatMap((version): RequestStep[] => [
      { name: 'trailing bytes', api: 'Fetch', version, body: fetching(single({ fetchOffset: 4 })), trailing: '00' },
      { name: 'cut', api: 'Fetch', version, body: fetching(single({ fetchOffset: 4 })), cut: 1 },
    ]),
    { name: 'a version to come', api: 'Fetch', version: 19, body: fetching([]) },
    { name: 'a removed version', api: 'Fetch', version: 3, rawBody: 'ffffffff0000000000000000000000000000' },
    // A waiting fetch completes when records arrive.
    {
      name: 'waits',
      api: 'Fetch',
      version: 12,
      connection: 'waiting',
      body: fetching([reading('@empty', '$emptyId', { fetchOffset: 0 })], { maxWaitMs: 10_000, minBytes: 1 }),
      later: 'waiting',
    },
    ...produce('@empty', 0, batch()),
    { take: 'waiting' },
  ],
};

/** Runs one fetch session per version, from creation to close. */
const sessionSteps = (version: number): RequestStep[] => {
  const session = `session${version}`;
  const step = (name: string, body: object): RequestStep => ({
    name,
    api: 'Fetch',
    version,
    body: body as RequestStep['body'] & object,
  });
  const inSession = (sessionEpoch: number, topics: readonly object[], more: object = {}) =>
    fetching(topics, { sessionId: `$${session}`, sessionEpoch, ...more });
  const forget = (topic: string, topicId: string, ...partitions: number[]) => ({
    forgottenTopicsData: [{ topic, topicId, partitions }],
  });
  return [
    {
      ...step(
        'open',
        fetching([reading('@t', '$tId', { fetchOffset: 4 }, { partition: 1, fetchOffset: 0 })], { sessionEpoch: 0 }),
      ),
      save: { [session]: 'sessionId' },
    },
    step('nothing new', inSession(1, [])),
    step('other offset', inSession(2, [reading('@t', '$tId', { fetchOffset: 6 })])),
    step('one more topic', inSession(3, [reading('@u', '$uId', { fetchOffset: 0 })])),
    step('epoch once more', inSession(3, [])),
    step('epoch too far', inSession(9, [])),
    step('unknown partition', inSession(4, [reading('@t', '$tId', { partition: 7, fetchOffset: 0 })])),
    step('still unknown', inSession(5, [])),
    step('forget it', inSession(6, [], forget('@t', '$tId', 7))),
    step('forget what was not asked', inSession(7, [], forget('@t', '$tId', 9))),
    step('forget an unknown topic', inSession(8, [], forget('@missing', UNKNOWN_ID, 0))),
    step('unknown topic', inSession(9, [reading('@missing', UNKNOWN_ID, { fetchOffset: 0 })])),
    step('out of range', inSession(10, [reading('@t', '$tId', { fetchOffset: 99 })])),
    step('still out of range', inSession(11, [])),
    step('forget two', inSession(12, [], forget('@t', '$tId', 0, 1))),
    step('what is left', inSession(13, [])),
    step(
      'forget the rest',
      inSession(14, [], {
        forgottenTopicsData: [
          { topic: '@u', topicId: '$uId', partitions: [0] },
          { topic: '@missing', topicId: UNKNOWN_ID, partitions: [0] },
        ],
      }),
    ),
    step('an empty session', inSession(15, [])),
    step('end', inSession(-1, [])),
    step('after the end', inSession(16, [])),
    step('unknown session', fetching([], { sessionId: 123, sessionEpoch: 1 })),
    step('unknown session, epoch 0', fetching(single({ fetchOffset: 6 }), { sessionId: 123, sessionEpoch: 0 })),
    step('unknown session, epoch -1', fetching(single({ fetchOffset: 6 }), { sessionId: 123, sessionEpoch: -1 })),
    step('epoch 1 without a session', fetching([], { sessionId: 0, sessionEpoch: 1 })),
    step('negative epoch', fetching([], { sessionId: 0, sessionEpoch: -2 })),
    step('open with nothing', fetching([], { sessionEpoch: 0 })),
    step('forget without a session', fetching(single({ fetchOffset: 6 }), forget('@t', '$tId', 0))),
  ];
};

const fetchSessions = versionsOf('Fetch')
  .filter((version) => version >= 7)
  .map(
    (version): Script => ({
      name: `fetch-session-v${version}`,
      steps: [
        createTopic('@t', { partitions: 2 }),
        createTopic('@u'),
        ...produce('@t', 0, batch({ count: 2 }), batch({ count: 2 }), batch({ count: 2 })),
        ...produce('@u', 0, batch({ count: 3 })),
        ...sessionSteps(version),
      ],
    }),
  );

/** Uses one session with both topic-id and topic-name versions of Fetch. */
const mixedSessions: Script = {
  name: 'fetch-session-mixed',
  steps: [
    createTopic('@t'),
    {
      name: 'open by name',
      api: 'Fetch',
      version: 12,
      body: fetching(single({ fetchOffset: 0 }), { sessionEpoch: 0 }),
      save: { named: 'sessionId' },
    },
    {
      name: 'go on by id',
      api: 'Fetch',
      version: 13,
      body: fetching(single({ fetchOffset: 0 }), { sessionId: '$named', sessionEpoch: 1 }),
    },
    {
      name: 'open by id',
      api: 'Fetch',
      version: 13,
      body: fetching(single({ fetchOffset: 0 }), { sessionEpoch: 0 }),
      save: { identified: 'sessionId' },
    },
    {
      name: 'go on by name',
      api: 'Fetch',
      version: 12,
      body: fetching(single({ fetchOffset: 0 }), { sessionId: '$identified', sessionEpoch: 1 }),
    },
    {
      name: 'go on with nothing',
      api: 'Fetch',
      version: 12,
      body: fetching([], { sessionId: '$identified', sessionEpoch: 1 }),
    },
  ],
};

export const fetchScripts: readonly Script[] = [fetchScript, ...fetchSessions, mixedSessions];
