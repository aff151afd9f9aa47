// A program written against release 97fd4e46 that uses the exports, options and methods that this release added. It is
// compiled and run as an ES module and as CommonJS. Do not change it to make it pass.
import assert from 'node:assert/strict';
import { Kafka, logLevel } from 'kafkajs';
import type * as ottla from 'ottla';
import { Broker } from 'ottla';

/** Compiles only while each type is exported and has these fields. */
export type Types = [
  Pick<ottla.Cluster, 'overview'>,
  Pick<ottla.Finding, 'command' | 'commandPurpose' | 'remedyWithoutCommand'>,
  Pick<ottla.FlowClient, 'clientId' | 'library' | 'topics' | 'connected' | 'groups'>,
  Pick<ottla.FlowGroup, 'id' | 'state' | 'memberCount' | 'topics' | 'examined'>,
  Pick<ottla.FlowOmissions, 'topics' | 'groups' | 'reads' | 'unexaminedGroups'>,
  Pick<ottla.FlowOmissions, 'clientsDenied' | 'clientsTruncated' | 'unreachable'>,
  Pick<ottla.FlowRead, 'topic' | 'lag' | 'committed'>,
  Pick<ottla.FlowTopic, 'name' | 'internal' | 'exists' | 'records' | 'written' | 'read'>,
  Pick<ottla.Overview, 'time' | 'pollIntervalMs' | 'problems' | 'omitted'>,
  Pick<ottla.Overview, 'topics' | 'producers' | 'groups' | 'readers'>,
  Pick<ottla.SeekOptions, 'waitMs'>,
];
export const causes: ottla.FindingCause[] = ['disk-full', 'broker-paused'];

async function overview(): Promise<void> {
  const broker = await Broker.start({ port: 0, ephemeral: true });
  await broker.createTopic('orders', { partitions: 1 });
  const kafka = new Kafka({ ...broker.kafkajsConfig(), clientId: 'shop', logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'first' }, { value: 'second' }] });

  const { topics, producers } = await broker.overview();
  const orders = topics.find(({ name }) => name === 'orders');
  assert.deepEqual([orders?.records, orders?.written, orders?.read], [2, true, false]);
  assert.deepEqual(
    producers.map((each) => [each.clientId, each.topics, each.connected]),
    [['shop', ['orders'], true]],
  );
  await producer.disconnect();
  await broker.stop();
}

void overview().then(() => console.log('done'));
