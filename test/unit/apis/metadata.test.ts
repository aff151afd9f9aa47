import { describe, expect, it } from 'vitest';
import { type MetadataServices, metadataHandler } from '../../../src/apis/metadata.ts';
import type { MetadataView } from '../../../src/apis/shared/metadata-view.ts';
import type { SliceBudget } from '../../../src/base/steps.ts';
import { ZERO_UUID } from '../../../src/base/uuid.ts';
import { decode, encode } from '../../../src/wire/codec.ts';
import { type ErrorName, errorName, type KafkaError } from '../../../src/wire/errors.ts';
import { type MetadataRequest, type MetadataResponse, metadataResponse } from '../../../src/wire/schema/metadata.ts';
import { neverSpent, OneStepTurns } from '../../support/budgets.ts';
import { broker, contextOf, image, partition, topic, topicIdA, topicIdB, view } from './api-fakes.ts';

type Asked = { readonly name?: string | null; readonly topicId?: string };

function request(topics: readonly Asked[] | null, options: Partial<MetadataRequest> = {}): MetadataRequest {
  return {
    topics: topics === null ? null : topics.map(({ name = null, topicId = ZERO_UUID }) => ({ name, topicId })),
    allowAutoTopicCreation: true,
    includeClusterAuthorizedOperations: false,
    includeTopicAuthorizedOperations: false,
    ...options,
  };
}

const noCreation: MetadataServices['autoTopicCreation'] = {
  enabled: false,
  wasJustDeleted: () => false,
  create: () => Promise.reject(new Error('not asked for')),
};

/** Passes the response through the codec, so that a value that the version does not support fails the test. */
async function ask(
  metadata: MetadataView,
  asked: MetadataRequest,
  options: {
    version?: number;
    listenerName?: string;
    localPort?: number;
    autoTopicCreation?: typeof noCreation;
    timeBudget?: SliceBudget;
  } = {},
): Promise<MetadataResponse> {
  const {
    version = 13,
    listenerName = 'PLAINTEXT',
    localPort = 9092,
    autoTopicCreation = noCreation,
    timeBudget = neverSpent,
  } = options;
  const handler = metadataHandler({ metadata, autoTopicCreation, timeBudget });
  const response = await handler.handle(asked, contextOf(version, { listenerName, localPort }));
  return decode(metadataResponse, version, encode(metadataResponse, version, response!));
}

function summary(response: MetadataResponse): (readonly [string | null, ErrorName])[] {
  return response.topics.map((each) => [each.name, errorName(each.errorCode)]);
}

const cluster = view([broker(1), broker(2, { rack: 'r2' })], [topic('a', topicIdA), topic('b', topicIdB)]);

describe('Metadata', () => {
  it('describes brokers, the cluster and topics in every version', async () => {
    for (let version = 0; version <= 13; version++) {
      const response = await ask(cluster, request([{ name: 'b' }]), { version });
      expect(response.brokers.map(({ nodeId, host, port }) => [nodeId, host, port])).toEqual([
        [1, 'broker1', 9091],
        [2, 'broker2', 9092],
      ]);
      expect(response.clusterId).toBe(version >= 2 ? 'cluster' : null);
      expect(response.controllerId).toBe(version >= 1 ? 1 : -1);
      expect(response.errorCode).toBe(0);
      expect(response.topics).toHaveLength(1);
      expect(response.topics[0]).toMatchObject({ errorCode: 0, name: 'b', isInternal: false });
      expect(response.topics[0]!.topicId).toBe(version >= 10 ? topicIdB : ZERO_UUID);
      expect(response.topics[0]!.partitions[0]).toMatchObject({
        errorCode: 0,
        partitionIndex: 0,
        leaderId: 1,
        leaderEpoch: version >= 7 ? 3 : -1,
        replicaNodes: [1],
        isrNodes: [1],
        offlineReplicas: [],
      });
    }
  });

  it('treats null as all topics, and an empty list too in version 0', async () => {
    expect(summary(await ask(cluster, request(null)))).toHaveLength(2);
    expect(summary(await ask(cluster, request([]), { version: 0 }))).toHaveLength(2);
    expect(summary(await ask(cluster, request([]), { version: 1 }))).toHaveLength(0);
  });

  it('finds topics by id (KIP-516), and returns unknown ids without a name', async () => {
    const response = await ask(cluster, request([{ topicId: topicIdB }, { topicId: 'unknownunknownunknowng' }]));
    expect(response.topics.map((each) => [each.name, each.topicId, errorName(each.errorCode)])).toEqual([
      [null, 'unknownunknownunknowng', 'UNKNOWN_TOPIC_ID'],
      ['b', topicIdB, 'NONE'],
    ]);
  });

  it('skips a topic without a name or id if other topics are given by id', async () => {
    const response = await ask(cluster, request([{}, { topicId: topicIdB }]), { version: 12 });
    expect(response.topics.map((each) => each.name)).toEqual(['b']);
  });

  it('rejects null names and topic ids before version 12, and a topic with neither name nor id', async () => {
    const cases: [Asked, number, string][] = [
      [{ topicId: topicIdA }, 11, 'Metadata version 11 requires a name for each topic.'],
      [{ name: 'a', topicId: topicIdA }, 10, 'Metadata version 10 cannot look up a topic by id. Use its name.'],
      [{}, 12, 'A topic must be given by its name or by its topic ID'],
    ];
    for (const [asked, version, message] of cases) {
      const error: unknown = await ask(cluster, request([asked]), { version }).catch((thrown: unknown) => thrown);
      expect(error).toMatchObject({ error: 'INVALID_REQUEST', message } satisfies Partial<KafkaError>);
    }
  });

  it('distinguishes an unknown topic from an invalid topic name', async () => {
    const asked = request([
      { name: 'c' },
      { name: 'a' },
      { name: 'no spaces' },
      { name: '..' },
      { name: 'x'.repeat(250) },
    ]);
    expect(summary(await ask(cluster, asked))).toEqual([
      ['a', 'NONE'],
      ['c', 'UNKNOWN_TOPIC_OR_PARTITION'],
      ['no spaces', 'INVALID_TOPIC_EXCEPTION'],
      ['..', 'INVALID_TOPIC_EXCEPTION'],
      ['x'.repeat(250), 'INVALID_TOPIC_EXCEPTION'],
    ]);
  });

  it('returns the address that the client dialled for this broker if no address is advertised', async () => {
    const developer = view([broker(1), broker(2)], [], { dialledHost: ({ localHost }) => localHost });
    const response = await ask(developer, request([]), { localPort: 19_092 });
    expect(response.brokers.map(({ host, port }) => `${host}:${port}`)).toEqual(['127.0.0.1:19092', 'broker2:9092']);
  });

  it('returns the dialled host for other brokers on the same host, so that all of them report the same addresses', async () => {
    const at = (port: number) => ({
      listeners: [{ name: 'PLAINTEXT', host: 'localhost', port, securityProtocol: 0 }],
    });
    const brokers = [broker(1, at(9092)), broker(2, at(9093))];
    for (const [brokerId, localPort] of [
      [1, 9092],
      [2, 9093],
    ] as const) {
      const developer = view(brokers, [], { dialledHost: ({ localHost }) => localHost, brokerId });
      const response = await ask(developer, request([]), { localPort });
      expect(response.brokers.map(({ host, port }) => `${host}:${port}`)).toEqual(['127.0.0.1:9092', '127.0.0.1:9093']);
    }
  });

  it("returns the endpoints of the client's listener, and omits brokers without that listener", async () => {
    const inside = { name: 'INSIDE', host: 'inside', port: 1, securityProtocol: 0 };
    const two = view([broker(1, { listeners: [inside] }), broker(2)], [topic('a', topicIdA)]);
    const response = await ask(two, request([{ name: 'a' }]), { listenerName: 'INSIDE' });
    expect(response.brokers.map(({ host }) => host)).toEqual(['inside']);
  });

  it('names another live broker as controller while this one is fenced', async () => {
    const fenced = view([broker(1, { fenced: true }), broker(2)], []);
    const response = await ask(fenced, request([]));
    expect(response.controllerId).toBe(2);
    expect(response.brokers.map(({ nodeId }) => nodeId)).toEqual([2]);
  });

  it('lists the responding broker if all are fenced, in every version', async () => {
    const fenced = view([broker(1, { fenced: true, rack: 'r1' }), broker(2, { fenced: true })], []);
    for (let version = 0; version <= 13; version++) {
      expect(await ask(fenced, request([{ name: 'a' }]), { version })).toMatchObject({
        brokers: [{ nodeId: 1, host: 'broker1', port: 9091, rack: version >= 1 ? 'r1' : null }],
        controllerId: -1,
      });
    }
  });

  it.each([
    ['the others lack the listener', [broker(1, { fenced: true }), broker(2, { listeners: [] })], {}, 'broker1:9091'],
    ['it advertises the dialled host', [broker(1, { fenced: true })], { dialledHost: () => 'dialled' }, 'dialled:7'],
    ['it is not registered', [], {}, '127.0.0.1:7'],
    ['its registration lacks the listener', [broker(1, { listeners: [] })], { dialledHost: () => 'tls' }, 'tls:7'],
  ])('lists the responding broker rather than none if %s', async (_case, brokers, options, address) => {
    const response = await ask(view(brokers, [], options), request([]), { localPort: 7 });
    expect(response.brokers.map(({ nodeId, host, port }) => [nodeId, `${host}:${port}`])).toEqual([[1, address]]);
  });

  it.each([
    ['LEADER_NOT_AVAILABLE', [{ name: 'a' }], 2],
    ['LEADER_NOT_AVAILABLE', null, 0],
    ['INVALID_REQUEST', [{ name: 'a' }], 0],
  ])('fails with %s for the topics %j, and lists %i brokers', (error, topics, count) => {
    const handler = metadataHandler({ metadata: cluster, autoTopicCreation: noCreation, timeBudget: neverSpent });
    expect(handler.failed(request(topics), error, null, contextOf(12)).brokers ?? []).toHaveLength(count);
  });

  it('reports a replica as offline if its broker is fenced, unknown or lacks the listener, or its directory is lost', async () => {
    const lost = 'AAAAAAAAAAAAAAAAAAAAAg';
    const brokers = [
      broker(1, { logDirs: [topicIdA] }),
      broker(2, { fenced: true }),
      broker(4, { listeners: [] }),
      broker(5),
    ];
    const replicas = partition({
      replicas: [1, 2, 3, 4, 5],
      directories: [topicIdB, ZERO_UUID, ZERO_UUID, ZERO_UUID, lost],
    });
    const metadata = view(brokers, [topic('a', topicIdA, [replicas])]);
    const response = await ask(metadata, request([{ name: 'a' }]));
    expect(response.topics[0]!.partitions[0]).toMatchObject({
      replicaNodes: [1, 2, 3, 4, 5],
      offlineReplicas: [1, 2, 3, 4, 5],
    });
    const version0 = await ask(metadata, request([{ name: 'a' }]), { version: 0 });
    expect(version0.topics[0]!.partitions[0]).toMatchObject({ replicaNodes: [1, 5], isrNodes: [1, 5] });
    expect(errorName(version0.topics[0]!.partitions[0]!.errorCode)).toBe('REPLICA_NOT_AVAILABLE');
  });

  it('reports why a partition has no reachable leader', async () => {
    const metadata = view(
      [broker(1), broker(2, { listeners: [] })],
      [topic('a', topicIdA, [partition({ leader: -1 }), partition({ leader: 2 })])],
    );
    const errors = async (version: number): Promise<ErrorName[]> => {
      const response = await ask(metadata, request([{ name: 'a' }]), { version });
      expect(response.topics[0]!.partitions.map(({ leaderId }) => leaderId)).toEqual([-1, -1]);
      return response.topics[0]!.partitions.map((each) => errorName(each.errorCode));
    };
    expect(await errors(6)).toEqual(['LEADER_NOT_AVAILABLE', 'LISTENER_NOT_FOUND']);
    expect(await errors(5)).toEqual(['LEADER_NOT_AVAILABLE', 'LEADER_NOT_AVAILABLE']);
  });

  it('lists authorized operations only on request, and all of them without an authorizer', async () => {
    const notAsked = await ask(cluster, request([{ name: 'a' }]), { version: 10 });
    expect(notAsked.clusterAuthorizedOperations).toBe(-2147483648);
    expect(notAsked.topics[0]!.topicAuthorizedOperations).toBe(-2147483648);
    const options = { includeClusterAuthorizedOperations: true, includeTopicAuthorizedOperations: true };
    const asked = await ask(cluster, request([{ name: 'a' }], options), { version: 10 });
    expect(asked.clusterAuthorizedOperations).toBe(8096);
    expect(asked.topics[0]!.topicAuthorizedOperations).toBe(3576);
  });

  it('marks the internal topics', async () => {
    const response = await ask(view([broker(1)], [topic('__consumer_offsets', topicIdA)]), request(null));
    expect(response.topics[0]!.isInternal).toBe(true);
  });

  describe('for an unknown topic', () => {
    async function askFor(asked: MetadataRequest, options: { enabled?: boolean; version?: number } = {}) {
      const created: string[] = [];
      let metadata = image([broker(1)], [topic('a', topicIdA)]);
      const services: MetadataServices = {
        metadata: {
          get image() {
            return metadata;
          },
          clusterId: 'cluster',
          brokerId: 1,
          dialledHost: null,
        },
        autoTopicCreation: {
          enabled: options.enabled ?? true,
          wasJustDeleted: () => false,
          async create(topics) {
            created.push(...topics);
            await Promise.resolve();
            const made = topics.filter((name) => name !== 'refused').map((name) => topic(name, topicIdB));
            metadata = image([broker(1)], [topic('a', topicIdA), ...made]);
            return new Set();
          },
        },
        timeBudget: neverSpent,
      };
      const response = await metadataHandler(services).handle(asked, contextOf(options.version ?? 13));
      const topics = response!.topics!.map((each) => [each.name, errorName(each.errorCode ?? 0)]);
      return { created, topics };
    }

    it('creates and returns the topic if auto-creation is enabled and requested', async () => {
      const { created, topics } = await askFor(
        request([{ name: 'a' }, { name: 'new' }, { name: 'new' }, { name: '?' }]),
      );
      expect(created).toEqual(['new']);
      expect(topics).toEqual([
        ['a', 'NONE'],
        ['new', 'NONE'],
        ['?', 'INVALID_TOPIC_EXCEPTION'],
      ]);
    });

    it('returns UNKNOWN_TOPIC_OR_PARTITION if the topic could not be created', async () => {
      expect((await askFor(request([{ name: 'refused' }]))).topics).toEqual([
        ['refused', 'UNKNOWN_TOPIC_OR_PARTITION'],
      ]);
    });

    it('creates nothing if the broker or the client disables auto-creation, or for topic ids', async () => {
      const cases = [
        askFor(request([{ name: 'new' }]), { enabled: false }),
        askFor(request([{ name: 'new' }], { allowAutoTopicCreation: false })),
        askFor(request([{ topicId: topicIdB }])),
        askFor(request(null)),
      ];
      for (const { created } of await Promise.all(cases)) expect(created).toEqual([]);
    });
  });

  describe('for many partitions', () => {
    const many = (leader: number) =>
      [topicIdA, topicIdB].map((id, index) =>
        topic(
          'ab'[index]!,
          id,
          Array.from({ length: 500 }, () => partition({ leader })),
        ),
      );

    it('is time-sliced, but uses a single metadata image', async () => {
      let now = image([broker(1), broker(2)], many(1));
      const metadata: MetadataView = {
        ...cluster,
        get image() {
          return now;
        },
      };
      const runToCompletion = await ask(metadata, request(null));
      const timeBudget = new OneStepTurns(() => {
        now = image([broker(2)], many(2));
      });
      expect(await ask(metadata, request(null), { timeBudget })).toEqual(runToCompletion);
      // It yields three times for 256 partitions each, and once before encoding the response.
      expect(timeBudget.count).toBe(4);
    });

    it('does not yield if there are only a few', async () => {
      const timeBudget = new OneStepTurns();
      await ask(cluster, request(null), { timeBudget });
      expect(timeBudget.count).toBe(0);
    });
  });

  it('returns the error for each topic when the whole request fails', () => {
    const handler = metadataHandler({ metadata: cluster, autoTopicCreation: noCreation, timeBudget: neverSpent });
    const failed = handler.failed(
      request([{ name: 'a' }, { topicId: topicIdB }]),
      'INVALID_REQUEST',
      null,
      contextOf(12),
    );
    expect(failed!.topics!.map((each) => [each.name, each.topicId, errorName(each.errorCode!)])).toEqual([
      ['a', ZERO_UUID, 'INVALID_REQUEST'],
      ['', topicIdB, 'INVALID_REQUEST'],
    ]);
  });
});
