/** The Kafka rows at and just past the stated limits of requests and share sessions. */
import { ELEMENTS_PER_PARTITION, REQUEST_ELEMENTS_MAX } from '../../../src/apis/pipeline/request-limits.ts';
import { CONNECTION_SESSIONS_MAX, UNKNOWN_PARTITIONS_MAX } from '../../../src/share-delivery/share-sessions.ts';
import { encode } from '../../../src/wire/codec.ts';
import { LONG_STRINGS_MAX, MAX_COLLECTION_ELEMENTS, MAX_TAGGED_FIELDS } from '../../../src/wire/reader.ts';
import { consumerProtocolSubscription } from '../../../src/wire/schema/consumer-protocol-subscription.ts';
import { type Body, versionsOf } from '../../../test/support/clients/raw-client.ts';
import { type CostRow, type Outcome, SERVED } from '../row.ts';
import { groupId, kafkaBroker, NAME_COUNT, PARTITION_COUNT, range, topicName } from './broker.ts';
import { connectFor, exchange, requestRow } from './exchange.ts';

/** The margin covers what the broker's partitions add to the limit, including those of its internal topics. */
const PAST_REQUEST_LIMIT = REQUEST_ELEMENTS_MAX + 2 * ELEMENTS_PER_PARTITION * NAME_COUNT * PARTITION_COUNT;
const ELEMENT_LIMIT = /limit of \d+ elements in total/;
const UNKNOWN_TOPIC_ID = 'BwcHBwcHBwcHBwcHBwcHBw';
const NO_BYTES = Buffer.alloc(0);

const times = <Item>(count: number, item: Item): Item[] => new Array<Item>(count).fill(item);
const names = (count: number): string[] => range(count).map((index) => `unknown-${index}`);
const tags = (count: number): Body[] => range(count).map((tag) => ({ tag: 100 + tag, data: NO_BYTES }));

function shareFetch(partitions: number, memberId = 'member'): Body {
  const listed = range(partitions).map((partitionIndex) => ({ partitionIndex }));
  const topics = [{ topicId: UNKNOWN_TOPIC_ID, partitions: listed }];
  return { groupId: 'shared', memberId, maxBytes: 1000, maxRecords: 1, topics };
}

const pastTotal = { pastLimit: PAST_REQUEST_LIMIT, limit: ELEMENT_LIMIT };

/** These handlers are time-sliced, and take a million names. */
const longLists: Readonly<Record<string, (size: number) => Body>> = {
  ConsumerGroupDescribe: (size) => ({ groupIds: names(size) }),
  DeleteGroups: (size) => ({ groupsNames: names(size) }),
  DescribeConfigs: (size) => ({ resources: names(size).map((resourceName) => ({ resourceType: 2, resourceName })) }),
  DescribeGroups: (size) => ({ groups: names(size) }),
  DescribeTransactions: (size) => ({ transactionalIds: names(size) }),
  FindCoordinator: (size) => ({ coordinatorKeys: names(size) }),
  Metadata: (size) => ({ topics: names(size).map((name) => ({ name })) }),
  OffsetFetch: (size) => ({ groups: names(size).map((id) => ({ groupId: id, topics: null })) }),
};

export const limitRows: readonly CostRow[] = [
  {
    ...requestRow('Metadata', 'topics to create on first use', { usual: 2000, quick: [] }, (size) => ({
      topics: names(size).map((name) => ({ name })),
      allowAutoTopicCreation: true,
    })),
    broker: { args: [] },
    spoilsBroker: true,
  },
  requestRow('Produce', 'too many partitions', pastTotal, (size) => ({
    acks: 1,
    topicData: [{ partitionData: times(size, {}) }],
  })),
  requestRow('Fetch', 'too many partitions in short arrays', pastTotal, (size) => ({
    topics: times(Math.ceil(size / 100), { partitions: times(99, {}) }),
  })),
  requestRow('OffsetCommit', 'too many tagged fields in total', pastTotal, (size) => ({
    topics: times(Math.ceil(size / 1000), { unknownTaggedFields: tags(999) }),
  })),
  requestRow(
    'ApiVersions',
    'too many tagged fields in a struct',
    { pastLimit: MAX_TAGGED_FIELDS + 1, limit: /limit of 10000 for a struct/ },
    // The encoder has the same limit. These bytes are two empty strings, a null, an int32 and the count as a varint.
    (size) => Buffer.from([1, 1, 0, 0, 0, 0, 0, 0x80 | (size & 0x7f), size >> 7]),
  ),
  requestRow(
    'DescribeGroups',
    'a name of invalid UTF-8 that grows when it is decoded',
    { pastLimit: 11_000, limit: /limit of 32767 bytes/ },
    (size) => Buffer.from([2, 0x80 | ((size + 1) & 0x7f), (size + 1) >> 7, ...times(size, 0xff), 0, 0]),
  ),
  requestRow(
    'DescribeGroups',
    'too many names',
    { pastLimit: MAX_COLLECTION_ELEMENTS + 1, limit: /limit of 1000000 for an array/ },
    (size) => ({ groups: times(size, '') }),
  ),
  requestRow(
    'OffsetFetch',
    'too many partitions in short arrays',
    { pastLimit: MAX_COLLECTION_ELEMENTS + 10_000, limit: ELEMENT_LIMIT },
    (size) => {
      const topics = times(size / 1000, { partitionIndexes: times(999, 0) });
      return { groups: [{ groupId: groupId(0), topics }] };
    },
  ),
  requestRow(
    'Metadata',
    'long names that differ only at the end',
    { usual: LONG_STRINGS_MAX / 10, pastLimit: LONG_STRINGS_MAX + 1, limit: /limit is 250 strings/ },
    (size) => ({ topics: range(size).map((index) => ({ name: String(index).padStart(20_000, 'x') })) }),
  ),
  requestRow(
    'Fetch',
    'a long topic name with too many partitions',
    { ...pastTotal, pastLimit: 500, version: 12 },
    (size) => ({
      topics: [{ topic: 'x'.repeat(32_000), partitions: times(size, {}) }],
    }),
  ),
  requestRow('JoinGroup', 'topics in the embedded subscription', { usual: 20_000, quick: [] }, (size) => {
    const subscription = encode(consumerProtocolSubscription, 0, { topics: names(size) });
    const protocols = [{ name: 'range', metadata: Buffer.concat([Buffer.alloc(2), subscription]) }];
    const member = { groupInstanceId: 'static', sessionTimeoutMs: 10_000, rebalanceTimeoutMs: 10_000 };
    return { groupId: `subscription-${size}`, ...member, protocolType: 'consumer', protocols };
  }),
  requestRow('DescribeConfigs', 'all configs of one topic, repeated', { usual: 500, quick: [] }, (size) => ({
    resources: times(size, { resourceType: 2, resourceName: topicName(0), configurationKeys: null }),
  })),
  ...Object.entries(longLists).map(([api, body]) =>
    requestRow(api, 'up to a million names', { usual: MAX_COLLECTION_ELEMENTS / 10, quick: [] }, body),
  ),
  requestRow(
    'ShareFetch',
    'partitions of an unknown topic',
    { usual: UNKNOWN_PARTITIONS_MAX / 10, pastLimit: UNKNOWN_PARTITIONS_MAX + 1, limit: /limited to 10000 partitions/ },
    (size) => shareFetch(size),
  ),
  requestRow('ShareFetch', 'too many partitions', { ...pastTotal, refusals: ['INVALID_REQUEST'] }, (size) =>
    shareFetch(size),
  ),
  {
    entry: 'ShareFetch',
    shape: 'sessions on one connection',
    broker: kafkaBroker,
    usual: CONNECTION_SESSIONS_MAX / 10,
    pastLimit: CONNECTION_SESSIONS_MAX + 1,
    limit: /limited to 100 share sessions/,
    async run({ broker }, size) {
      const connection = await connectFor(broker, 'ShareFetch');
      const version = versionsOf('ShareFetch').at(-1)!;
      let outcome: Outcome = SERVED;
      for (let index = 0; index < size && outcome.kind === 'served'; index++) {
        const body = shareFetch(1, `member-${index}`);
        outcome = await exchange(broker, connection, { api: 'ShareFetch', version, body });
      }
      connection.close();
      return outcome;
    },
  },
];
