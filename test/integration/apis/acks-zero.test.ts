import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { buildBatch } from '../../../src/wire/records/records.ts';
import { RawConnection } from '../../support/clients/raw-client.ts';

test('writes with acks=0 join a pipeline of any age, because a stop would drop them', async () => {
  const broker = await Broker.start({ port: 0, ephemeral: true, topics: ['t'] });
  onTestFinished(() => broker.stop());
  const connection = await RawConnection.open({ host: '127.0.0.1', port: broker.port });
  onTestFinished(() => connection.close());
  const send = (value: string) => {
    const records = buildBatch({ nowMs: Date.now(), records: [{ key: null, value: Buffer.from(value) }] });
    const topicData = [{ name: 't', partitionData: [{ index: 0, records }] }];
    void connection.send({ api: 'Produce', version: 9, body: { acks: 0, topicData } });
  };

  await broker.fault({ api: 'Produce', when: 'after', hold: true });
  send('first');
  await broker.records('t', { atLeast: 1, timeoutMs: 20_000 });
  await sleep(300);
  send('second');
  const records = await broker.records('t', { atLeast: 2, timeoutMs: 20_000 });
  expect(records.map(({ value }) => String(value))).toEqual(['first', 'second']);
});
