// The routing, retries and coalescing of operations on share state, against scripted coordinators.
import { describe, expect, test } from 'vitest';
import { failure, type OperationResult, type ShareCoordinator } from '../../../src/coordinator/share-state/commands.ts';
import type { ShareStateUpdate } from '../../../src/coordinator/share-state/share-state.ts';
import { emptyImage, type MetadataImage } from '../../../src/metadata/metadata-image.ts';
import { RemoteShareState } from '../../../src/peers/remote-share-state.ts';
import { RoutedShareState } from '../../../src/peers/routed-share-state.ts';
import { KafkaError } from '../../../src/wire/errors.ts';
import { type NodeClient, NodeUnavailableError, NodeVersionError } from '../../../src/wire/node-client.ts';
import { batch, keyOf, TOPIC_ID } from '../coordinator/share-state/service-fixture.ts';
import { VirtualTime } from '../coordinator/support.ts';

const DONE = { kind: 'done', value: null } as const;
const key = keyOf(0);

describe('routing', () => {
  function routed(results: OperationResult[] = []) {
    const time = new VirtualTime();
    const cluster = { leader: 1 as number | null, hasTopic: true, creation: async () => {}, calls: [] as string[] };
    const run = async (where: string) => {
      cluster.calls.push(where);
      return results.shift() ?? DONE;
    };
    const topicOf = (leader: number) => ({ partitions: new Map([[0, { leader }]]) });
    const image = () =>
      ({
        ...emptyImage,
        topicsByName: new Map(cluster.leader === null ? [] : [['__share_group_state', topicOf(cluster.leader)]]),
        topicsById: new Map(cluster.hasTopic ? [[TOPIC_ID, topicOf(1)]] : []),
      }) as unknown as MetadataImage;
    const store = new RoutedShareState({
      brokerId: 1,
      local: { partitionFor: () => 0, run: () => run('local') } as ShareCoordinator,
      remote: { run: (brokerId: number) => run(`broker ${brokerId}`) } as unknown as RemoteShareState,
      image,
      createTopic: () => cluster.creation(),
      clock: time,
      timer: time,
    });
    return { time, cluster, store };
  }

  test('an operation follows its coordinator to another broker', async () => {
    const { time, cluster, store } = routed([failure('NOT_COORDINATOR', null)]);
    const result = store.delete(key);
    cluster.leader = -1;
    await time.pass(100);
    cluster.leader = 2;
    await time.pass(500);
    expect([await result, cluster.calls]).toEqual([DONE, ['local', 'broker 2']]);
  });

  test('a fenced write is not retried', async () => {
    const { cluster, store } = routed([failure('FENCED_LEADER_EPOCH', null)]);
    expect(await store.read(key, 1)).toMatchObject({ error: 'FENCED_LEADER_EPOCH' });
    expect(cluster.calls).toHaveLength(1);
  });

  test.each([
    [true, 'done'],
    [false, 'failed'],
  ])('an unknown partition is retried only if this broker knows it (%s)', async (hasTopic, kind) => {
    const { time, cluster, store } = routed([failure('UNKNOWN_TOPIC_OR_PARTITION', null)]);
    cluster.hasTopic = hasTopic;
    const result = store.delete(key);
    await time.pass(100);
    expect((await result).kind).toBe(kind);
  });

  test('if the internal topic cannot be created, the retries end with the cause', async () => {
    const { time, cluster, store } = routed();
    cluster.leader = null;
    cluster.creation = () => Promise.reject(new KafkaError('INVALID_REPLICATION_FACTOR', 'too few brokers'));
    const result = store.readSummary(key);
    await time.pass(16_000);
    expect(await result).toMatchObject({
      error: 'COORDINATOR_NOT_AVAILABLE',
      message: expect.stringMatching(/__share_group_state cannot be created: .*too few brokers/),
    });
  });

  test('closing ends the retries at once', async () => {
    const { time, cluster, store } = routed();
    cluster.leader = -1;
    const result = store.delete(key);
    await time.pass(1000);
    store.close();
    expect(await result).toMatchObject({ error: 'COORDINATOR_NOT_AVAILABLE' });
  });
});

describe('requests to another broker', () => {
  interface Sent {
    readonly groupId: string;
    readonly topics: readonly { readonly topicId: string; readonly partitions: readonly { partition: number }[] }[];
  }

  function remote(errorOf: (body: Sent) => Error | null = () => null) {
    const sent: Sent[] = [];
    const send = async (_exchange: unknown, { body }: { body: Sent }) => {
      sent.push(body);
      const error = errorOf(body);
      if (error !== null) throw error;
      const results = body.topics.map(({ topicId, partitions }) => ({
        topicId,
        partitions: partitions.map(({ partition }) => ({ partition, errorCode: 0 })),
      }));
      return { body: { results } };
    };
    const state = new RemoteShareState({ clientOf: () => ({ send }) as unknown as NodeClient });
    const write = (groupId: string, partition: number, fields: Partial<ShareStateUpdate> = {}) => {
      const update = { stateEpoch: 1, leaderEpoch: 1, startOffset: 0, deliveryCompleteCount: 0, stateBatches: [] };
      return state.run(2, { kind: 'write', key: { ...keyOf(partition), groupId }, update: { ...update, ...fields } });
    };
    return { sent, write };
  }

  test('writes of one share partition are merged, unless their epochs differ', async () => {
    const { sent, write } = remote();
    const results = await Promise.all([
      write('g', 0, { startOffset: 5, deliveryCompleteCount: 1, stateBatches: [batch(8, 8, 2, 1)] }),
      write('g', 0, { startOffset: 2, deliveryCompleteCount: 9, stateBatches: [batch(3, 7, 2, 1)] }),
      write('g', 0, { leaderEpoch: 2 }),
      write('g', 1),
    ]);
    expect(results).toEqual([DONE, DONE, DONE, DONE]);
    expect(sent.map(({ topics }) => topics[0]!.partitions)).toMatchObject([
      [{ partition: 0, startOffset: 5, deliveryCompleteCount: 1, stateBatches: [batch(5, 8, 2, 1)] }, { partition: 1 }],
      [{ partition: 0, leaderEpoch: 2 }],
    ]);
  });

  test("a request that cannot be sent does not fail another group's", async () => {
    const { write } = remote(({ groupId }) => (groupId === 'bad' ? new NodeVersionError('no common version') : null));
    expect(await Promise.all([write('bad', 0), write('g', 0)])).toMatchObject([
      { error: 'UNKNOWN_SERVER_ERROR' },
      DONE,
    ]);
  });

  test('a broker that does not respond gives a retriable error', async () => {
    const { write } = remote(() => new NodeUnavailableError('refused', { isRefused: true }));
    expect(await write('g', 0)).toMatchObject({ error: 'COORDINATOR_NOT_AVAILABLE' });
  });
});
