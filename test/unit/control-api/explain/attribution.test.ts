import { expect, test } from 'vitest';
import { attribute } from '../../../../src/toolkit/control-api/explain/attribution.ts';

// Java and librdkafka look up their group's offsets unless the application has chosen a position itself.
test.each([
  ['@platformatic/kafka', true],
  ['apache-kafka-java', false],
  ['librdkafka', false],
  ['confluent-kafka-python', false],
])('a closed read of %s from the end belongs to a member that looked up no offset: %s', (softwareName, isOwn) => {
  const client = { clientId: 'app', host: '127.0.0.1', softwareName };
  const life = { client, firstMs: 10, lastMs: 20, fate: { closedBy: 'client', closedAtMs: 30 } };
  const read = { ...life, latestMs: 10 };
  const evidence = {
    reads: new Map([['orders-0', [read]]]),
    members: new Map([['crm', [{ ...life, group: 'crm', heldTopics: ['orders'] }]]]),
    claims: new Map(),
    claimsByGroup: new Map(),
    holders: new Map(),
  } as never;

  const subject = { group: 'crm', name: 'orders-0', topic: 'orders', holder: undefined, members: new Map() };
  expect(attribute(evidence, subject).reads).toEqual(isOwn ? [read] : []);
});
