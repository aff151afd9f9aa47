// The inter-broker requests of transactions.
import { expect, test } from 'vitest';
import { BrokerPeers } from '../../../src/peers/broker-peers.ts';
import { RemoteMarkers } from '../../../src/peers/remote-markers.ts';
import { RemoteTransactions } from '../../../src/peers/remote-transactions.ts';
import { errorCode } from '../../../src/wire/errors.ts';
import { type NodeClient, NodeUnavailableError } from '../../../src/wire/node-client.ts';
import { broker, image } from '../apis/api-fakes.ts';

/** Responds to each request with `answer(body)`. */
function peer(answer: (body: never) => object): { client: NodeClient; readonly bodies: unknown[] } {
  const bodies: unknown[] = [];
  const client: NodeClient = {
    // The cast is safe because each test uses one known API.
    send: (async (_exchange: unknown, { body }: { body: never }) => {
      bodies.push(body);
      return { apiVersion: 1, body: answer(body) };
    }) as unknown as NodeClient['send'],
    versions: () => Promise.reject(new NodeUnavailableError('not asked', { isRefused: false })),
    close: () => undefined,
  };
  return { client, bodies };
}

const end = { producerId: 5, producerEpoch: 1, coordinatorEpoch: 3, committed: true, transactionVersion: 2 };

test('markers for one broker in the same event-loop iteration are sent in one request', async () => {
  const { client, bodies } = peer(() => ({
    markers: [
      {
        producerId: 5,
        topics: [
          {
            name: 't',
            partitions: [
              { partitionIndex: 0, errorCode: errorCode('NONE') },
              { partitionIndex: 1, errorCode: errorCode('NOT_LEADER_OR_FOLLOWER') },
            ],
          },
        ],
      },
      { producerId: 6, topics: [{ name: 't', partitions: [{ partitionIndex: 0, errorCode: errorCode('NONE') }] }] },
    ],
  }));
  const markers = new RemoteMarkers({ clientOf: (brokerId) => (brokerId === 2 ? client : null) });
  const answers = await Promise.all([
    markers.endTransaction(2, { topic: 't', partition: 0 }, end),
    markers.endTransaction(2, { topic: 't', partition: 1 }, end),
    markers.endTransaction(2, { topic: 't', partition: 0 }, { ...end, producerId: 6, committed: false }),
    markers.endTransaction(3, { topic: 't', partition: 0 }, end),
  ]);
  expect(answers).toEqual(['NONE', 'NOT_LEADER_OR_FOLLOWER', 'NONE', 'NOT_LEADER_OR_FOLLOWER']);
  expect(bodies).toEqual([
    {
      markers: [
        {
          producerId: 5,
          producerEpoch: 1,
          coordinatorEpoch: 3,
          transactionResult: true,
          transactionVersion: 2,
          topics: [{ name: 't', partitionIndexes: [0, 1] }],
        },
        {
          producerId: 6,
          producerEpoch: 1,
          coordinatorEpoch: 3,
          transactionResult: false,
          transactionVersion: 2,
          topics: [{ name: 't', partitionIndexes: [0] }],
        },
      ],
    },
  ]);
});

test('a transaction is verified with the broker that coordinates it', async () => {
  const { client, bodies } = peer(() => ({
    errorCode: 0,
    resultsByTransaction: [
      {
        transactionalId: 'x',
        topicResults: [
          {
            name: 't',
            resultsByPartition: [
              { partitionIndex: 0, partitionErrorCode: errorCode('NONE') },
              { partitionIndex: 1, partitionErrorCode: errorCode('TRANSACTION_ABORTABLE') },
            ],
          },
        ],
      },
    ],
  }));
  let coordinator = 2;
  const remote = new RemoteTransactions({
    brokerId: 1,
    local: { addPartitions: async () => 'NOT_COORDINATOR', verifyPartitions: async () => [] },
    coordinatorOf: () => coordinator,
    peers: { clientOf: (brokerId) => (brokerId === 2 ? client : null) },
  });
  const producer = { transactionalId: 'x', producerId: 5, producerEpoch: 1 };
  const asked = { ...producer, partitions: [{ topic: 't', partitions: [0, 1] }] };
  expect(await remote.verifyPartitions(asked)).toEqual([
    { topic: 't', partition: 0, error: 'NONE' },
    { topic: 't', partition: 1, error: 'TRANSACTION_ABORTABLE' },
  ]);
  expect(bodies).toEqual([
    { transactions: [{ ...producer, verifyOnly: true, topics: [{ name: 't', partitions: [0, 1] }] }] },
  ]);
  expect(await remote.addPartitions({ ...asked, clientTransactionVersion: 2 })).toBe('TRANSACTION_ABORTABLE');
  const transactionalId = '\ufffd'.repeat(20_000);
  expect(await remote.addPartitions({ ...asked, transactionalId, clientTransactionVersion: 2 })).toBe(
    'INVALID_PRODUCER_ID_MAPPING',
  );
  coordinator = 3;
  expect(await remote.addPartitions({ ...asked, clientTransactionVersion: 2 })).toBe('COORDINATOR_NOT_AVAILABLE');
  coordinator = 1;
  expect(await remote.addPartitions({ ...asked, clientTransactionVersion: 2 })).toBe('NOT_COORDINATOR');
});

test('if the coordinator does not know one partition yet, all partitions get that error so that producers retry', async () => {
  const { client } = peer(() => ({
    errorCode: 0,
    resultsByTransaction: [
      {
        transactionalId: 'x',
        topicResults: [
          {
            name: 't',
            resultsByPartition: [
              { partitionIndex: 0, partitionErrorCode: errorCode('OPERATION_NOT_ATTEMPTED') },
              { partitionIndex: 1, partitionErrorCode: errorCode('UNKNOWN_TOPIC_OR_PARTITION') },
            ],
          },
        ],
      },
    ],
  }));
  const remote = new RemoteTransactions({
    brokerId: 1,
    local: { addPartitions: async () => 'NOT_COORDINATOR', verifyPartitions: async () => [] },
    coordinatorOf: () => 2,
    peers: { clientOf: () => client },
  });
  const producer = { transactionalId: 'x', producerId: 5, producerEpoch: 1, clientTransactionVersion: 2 };
  const partitions = [{ topic: 't', partitions: [0, 1] }];
  expect(await remote.addPartitions({ ...producer, partitions })).toBe('UNKNOWN_TOPIC_OR_PARTITION');
});

/** Simulates broker 2, which handles the requests of a connection in order, each only when `answer` or `fail` is called. */
function slowBroker() {
  const requests: object[] = [];
  const open: { readonly resolve: (body: object) => void; readonly reject: (error: Error) => void }[] = [];
  const newClient = (): NodeClient => {
    let before: Promise<unknown> = Promise.resolve();
    const send = (_exchange: unknown, { body }: { readonly body: object }) => {
      const answered = before.then(async () => {
        requests.push(body);
        const answer = await new Promise<object>((resolve, reject) => open.push({ resolve, reject }));
        return { apiVersion: 5, body: answer };
      });
      before = answered.catch(() => undefined);
      return answered;
    };
    return {
      // The cast is safe because the tests use only known APIs.
      send: send as unknown as NodeClient['send'],
      versions: () => Promise.reject(new NodeUnavailableError('not asked', { isRefused: false })),
      close: () => fail(),
    };
  };
  const fail = () => open.shift()?.reject(new NodeUnavailableError('no answer in time', { isRefused: false }));
  let known = image([broker(2)], []);
  const peers = new BrokerPeers({ listenerName: 'PLAINTEXT', image: () => known, clients: newClient });
  return {
    requests,
    peers,
    answer: (body: object) => open.shift()!.resolve(body),
    fail,
    becomes: (options: Parameters<typeof broker>[1]) => {
      known = image([broker(2, options)], []);
      peers.brokersChanged();
    },
  };
}

const turn = () => new Promise((resolve) => setImmediate(resolve));
const partition = { topic: 't', partition: 0 };

test('a transaction is verified while markers wait for replicas of the same broker', async () => {
  const { requests, peers } = slowBroker();
  void new RemoteMarkers(peers).endTransaction(2, partition, end);
  await turn();
  const remote = new RemoteTransactions({
    brokerId: 1,
    local: { addPartitions: async () => 'NOT_COORDINATOR', verifyPartitions: async () => [] },
    coordinatorOf: () => 2,
    peers,
  });
  const producer = { transactionalId: 'x', producerId: 5, producerEpoch: 1 };
  void remote.verifyPartitions({ ...producer, partitions: [{ topic: 't', partitions: [0] }] });
  await turn();
  expect(requests).toMatchObject([{ markers: [{ producerId: 5 }] }, { transactions: [{ transactionalId: 'x' }] }]);
});

test('markers that arrive while a request is in flight are batched into the next request', async () => {
  const { requests, peers, answer, fail } = slowBroker();
  const markers = new RemoteMarkers(peers);
  const first = markers.endTransaction(2, partition, end);
  await turn();
  const second = markers.endTransaction(2, partition, { ...end, producerId: 6 });
  await turn();
  const third = markers.endTransaction(2, partition, { ...end, producerId: 7 });
  // This broker was re-elected in the meantime. A response distinguishes producers, but not their transactions.
  const fourth = markers.endTransaction(2, partition, { ...end, producerId: 6, coordinatorEpoch: 4 });
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, errorCode: errorCode('NONE') }] }];
  answer({ markers: [{ producerId: 5, topics }] });
  expect(await first).toBe('NONE');
  await turn();
  expect(requests[1]).toMatchObject({ markers: [{ producerId: 6, coordinatorEpoch: 3 }, { producerId: 7 }] });
  fail();
  expect(await Promise.all([second, third, fourth])).toEqual(Array(3).fill('NETWORK_EXCEPTION'));
  expect(requests).toHaveLength(2);
});

test('requests to a broker fail when it is fenced, and later requests reach it again', async () => {
  const { requests, peers, answer, becomes } = slowBroker();
  const markers = new RemoteMarkers(peers);
  const first = markers.endTransaction(2, partition, end);
  await turn();
  becomes({ rack: 'r' });
  const second = markers.endTransaction(2, partition, { ...end, producerId: 6 });
  becomes({ fenced: true });
  expect(await Promise.all([first, second])).toEqual(['NETWORK_EXCEPTION', 'NETWORK_EXCEPTION']);
  becomes({ fenced: false });
  const later = markers.endTransaction(2, partition, end);
  await turn();
  expect(requests).toHaveLength(2);
  const topics = [{ name: 't', partitions: [{ partitionIndex: 0, errorCode: errorCode('NONE') }] }];
  answer({ markers: [{ producerId: 5, topics }] });
  expect(await later).toBe('NONE');
});
