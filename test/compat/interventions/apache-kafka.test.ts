// The errors that the table allows are those that the same deletions cause on Apache Kafka.
import { type Admin, Kafka, logLevel, Partitioners, type Producer } from 'kafkajs';
import { afterAll, beforeAll, describe, onTestFinished, test, vi } from 'vitest';
import { PlainClient } from '../../support/clients/plain-client.ts';
import { type RunningBroker, startApacheKafka } from '../../support/clusters/brokers.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';
import { LIBRARIES } from './libraries.ts';
import { launcher, rowsOf } from './table.ts';

const java = await prepareJava();

describe.skipIf(java.kind === 'missing')(suiteTitle('on Apache Kafka', java), () => {
  let broker: RunningBroker;
  let admin: Admin;
  let producer: Producer;
  beforeAll(async () => {
    broker = await startApacheKafka(toolsOf(java));
    const client = new Kafka({ brokers: [broker.bootstrap], logLevel: logLevel.NOTHING, connectionTimeout: 30_000 });
    [admin, producer] = [client.admin(), client.producer({ createPartitioner: Partitioners.DefaultPartitioner })];
    await Promise.all([admin.connect(), producer.connect()]);
  });
  afterAll(async () => {
    await Promise.all([admin.disconnect(), producer.disconnect()]);
    await broker.remove();
  });

  const create = (rows) => admin.createTopics({ topics: rows.map(({ topic }) => ({ topic })), waitForLeaders: false });
  const write = ({ topic }, count) =>
    until(() => producer.send({ topic, messages: Array(count).fill({ key: 'k', value: 'v' }) }).catch(() => null));
  const allFail = (rows) =>
    until(
      () => rows.filter(({ errors }) => errors.size === 0),
      (working) => working.length === 0,
    );

  /** Returns the consumers once each has read a record. */
  async function startReading(library, label, isChosen) {
    const rows = rowsOf(library, [`${label}-${library.name}.1`]).filter(
      (row) => row.reset === 'earliest' && isChosen(row),
    );
    await create(rows);
    for (const row of rows) await write(row, 1);
    const start = launcher(toolsOf(await library.prepare()), broker.bootstrap);
    const processes = start(rows);
    await until(() => rows.every(({ values }) => values.length > 0));
    return { rows, processes };
  }

  test.each(LIBRARIES.filter(({ failsWithTopic }) => failsWithTopic))(
    '$name fails if its topic is deleted',
    async (library) => {
      const { rows } = await startReading(
        library,
        'deleted',
        ({ way, when }) => when === 'running' && library.failsWithTopic.includes(way),
      );
      await admin.deleteTopics({ topics: rows.map(({ topic }) => topic) });
      // Some fail only while the topic is missing, and others only when it is back.
      await vi.waitUntil(() => rows.every(({ errors }) => errors.size > 0), { timeout: 10_000 }).catch(() => {});
      await until(() =>
        create(rows).then(
          () => true,
          () => false,
        ),
      );
      await allFail(rows);
    },
  );

  test.each(LIBRARIES.filter(({ failsBelowStart }) => failsBelowStart))(
    '$name fails below the start of the log',
    async (library) => {
      const { rows, processes } = await startReading(library, 'trimmed', ({ when }) => when === 'behind');
      const client = await PlainClient.open(broker.bootstrap);
      onTestFinished(() => client.close());
      // The suspended consumers may still get the first batch, with the fetch that was waiting.
      for (const { child } of processes) child.kill('SIGSTOP');
      for (const row of rows) {
        for (let batch = 0; batch < 5; batch++) await write(row, 2);
        const topics = [{ name: row.topic, partitions: [{ partitionIndex: 0, offset: -1 }] }];
        await client.send('DeleteRecords', 2, { topics, timeoutMs: 30_000 });
      }
      for (const { child } of processes) child.kill('SIGCONT');
      await allFail(rows);
    },
  );
});
