import { expect, test } from 'vitest';
import { describeClientQuotasHandler } from '../../../src/apis/describe-client-quotas.ts';
import type { MetadataView } from '../../../src/apis/shared/metadata-view.ts';
import { contextOf } from './api-fakes.ts';

const PRODUCER = 'producer_byte_rate';
const CONSUMER = 'consumer_byte_rate';
const REQUEST = 'request_percentage';
const MUTATION = 'controller_mutation_rate';

async function described(entityTypes: readonly string[], keys: readonly string[]) {
  const entity = entityTypes.map((entityType) => ({ entityType, entityName: 'a' }));
  const clientQuotas = new Map([['a', { entity, values: new Map(keys.map((key) => [key, key.length])) }]]);
  const metadata = { image: { clientQuotas } } as unknown as MetadataView;
  const handler = describeClientQuotasHandler({ metadata });
  return (await handler.handle({ components: [], strict: false }, contextOf(1)))!.entries![0]!;
}

// The differential test compares every combination of keys with Apache Kafka.
test.each([
  [[CONSUMER, PRODUCER]],
  [[REQUEST, PRODUCER]],
  [[CONSUMER, REQUEST, PRODUCER]],
  [[CONSUMER, MUTATION, PRODUCER]],
  [[PRODUCER, CONSUMER, MUTATION, REQUEST]],
])('values are returned in the order of Apache Kafka, however they were set: %j', async (keys) => {
  for (const asSet of [keys, [...keys].reverse()]) {
    expect((await described(['user'], asSet)).values).toEqual(keys.map((key) => ({ key, value: key.length })));
  }
});

test('the client id of an entity comes before its user', async () => {
  const { entity } = await described(['user', 'client-id'], [PRODUCER]);
  expect(entity!.map(({ entityType }) => entityType)).toEqual(['client-id', 'user']);
});
