import { expect, test } from 'vitest';
import { skippablePartitions } from '../../../../src/toolkit/control-api/chaos/offset-reset.ts';

const memberMetadata = Buffer.from('\0\0\0\0\0\x01\0\x05retry\0\0\0\0');
const stable = { groupState: 'Stable', protocolType: 'consumer', members: [{ memberMetadata }] };

test.for([
  ['a classic group', stable, [], ['retry-0']],
  ['a consumer group', {}, [{ subscribedTopicNames: ['retry'] }], ['retry-0']],
  ['a group whose topics are unknown', {}, [], ['orders-0', 'retry-0']],
] as const)('finds what %s could skip when it shares a client ID', async ([, classic, members, expected]) => {
  const read = ['orders', 'retry'].map((topic) => ({ topic, key: `${topic}-0`, isEmpty: false }));
  const node = {
    cluster: { brokerIds: () => [1], call: async () => read },
    groups: {
      fetchOffsets: async () => ({ error: 'NONE', topics: [] }),
      describeGroups: async () => [classic],
      describeConsumerGroups: async () => [{ members }],
    },
  };
  const sighting = { api: 'Heartbeat', group: 'retries', clientId: 'billing' };
  expect(await skippablePartitions(node as never, sighting as never)).toEqual(expected);
});
