// A small request that repeats one name many times could produce a response that does not fit in memory.
import { expect, test } from 'vitest';
import { consumerGroupDescribeHandler } from '../../../src/apis/consumer-group-describe.ts';
import { describeConfigsHandler } from '../../../src/apis/describe-configs.ts';
import { describeGroupsHandler } from '../../../src/apis/describe-groups.ts';
import { describeProducersHandler } from '../../../src/apis/describe-producers.ts';
import { describeTransactionsHandler } from '../../../src/apis/describe-transactions.ts';
import { offsetFetchHandler } from '../../../src/apis/offset-fetch.ts';
import { neverSpent as timeBudget } from '../../support/budgets.ts';
import { testBrokerConfig } from '../config/fixture.ts';
import { broker, contextOf, partition, topic, topicIdA, view } from './api-fakes.ts';

const metadata = view([broker(1)], [topic('t', topicIdA, [partition()])]);
/** Each name expands to this many response elements. The limit is 1,000,000. */
const many = Array(10_000).fill({ partition: 0, error: 'NONE' });
const names = Array(101).fill('x');

/** The fakes have only the fields that are counted. */
const fake = (value: object) => value as never;

test.each([
  [
    'OffsetFetch',
    (groups: readonly string[]) =>
      offsetFetchHandler({
        metadata,
        timeBudget,
        groups: { fetchOffsets: async () => fake({ error: 'NONE', topics: [{ name: 't', partitions: many }] }) },
      }).handle(fake({ groups: groups.map((groupId) => ({ groupId, topics: null })) }), contextOf(9)),
  ],
  [
    'DescribeGroups',
    (groups: readonly string[]) =>
      describeGroupsHandler({
        timeBudget,
        groups: { describeGroups: async () => [fake({ error: 'NONE', members: many })] },
      }).handle(fake({ groups }), contextOf(5)),
  ],
  [
    'ConsumerGroupDescribe',
    (groupIds: readonly string[]) => {
      const members = [{ assignment: [{ partitions: many }], targetAssignment: [] }];
      const groups = {
        isConsumerProtocolEnabled: () => true,
        describeConsumerGroups: async () => [fake({ error: 'NONE', members })],
      };
      return consumerGroupDescribeHandler({ timeBudget, groups }).handle(fake({ groupIds }), contextOf(1));
    },
  ],
  [
    'DescribeProducers',
    async (partitionIndexes: readonly string[]) =>
      describeProducersHandler({ metadata, partitions: { activeProducers: () => many } }).handle(
        fake({ topics: [{ name: 't', partitionIndexes }] }),
        contextOf(0),
      ),
  ],
  [
    'DescribeTransactions',
    async (transactionalIds: readonly string[]) =>
      describeTransactionsHandler({
        timeBudget,
        transactions: { describeTransaction: () => fake({ error: 'NONE', partitions: [{ partitions: many }] }) },
      }).handle(fake({ transactionalIds }), contextOf(0)),
  ],
  [
    'DescribeConfigs',
    async (resources: readonly string[]) => {
      const levels = new Map(many.map((_, index) => [`logger-${index}`, 'INFO']));
      const brokerConfig = testBrokerConfig();
      const resource = { resourceType: 8, resourceName: String(brokerConfig.node.nodeId) };
      return describeConfigsHandler(fake({ brokerConfig, timeBudget, loggers: { levels: () => levels } })).handle(
        fake({ resources: resources.map(() => resource) }),
        contextOf(4),
      );
    },
  ],
])('%s rejects a request whose response would be too large', async (_api, ask) => {
  await expect(ask(names.slice(0, 99))).resolves.toBeDefined();
  await expect(ask(names)).rejects.toMatchObject({ error: 'INVALID_REQUEST' });
});
