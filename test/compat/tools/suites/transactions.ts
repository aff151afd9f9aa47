// kafka-transactions with a hanging transaction, which only a raw request can create.

import { describe, expect, test } from 'vitest';
import { buildBatch } from '../../../../src/wire/records/records.ts';
import { RawConnection } from '../../../support/clients/raw-client.ts';
import { expectSame, type Side, type Sides, words } from '../../java/comparison.ts';

/** How long a consumer waits to confirm that it receives no records. */
const NOTHING_COMES_MS = 3000;

/** Writes a transactional record from an unknown producer that never began a transaction. */
async function produceInTransaction(side: Side, topic: string, timestamp: number): Promise<void> {
  const connection = await RawConnection.open({ host: '127.0.0.1', port: side.broker.port });
  const records = buildBatch({
    nowMs: timestamp,
    producerId: 4242,
    producerEpoch: 3,
    baseSequence: 0,
    transactional: true,
    records: [{ timestamp, key: null, value: Buffer.from('lost') }],
  });
  const topicData = [{ name: topic, partitionData: [{ index: 0, records }] }];
  const body = { transactionalId: 'nobody', acks: -1, timeoutMs: 30_000, topicData };
  // Apache Kafka's brokers apply a config change a moment after the response.
  const taken = { body: { responses: [{ partitionResponses: [{ errorCode: 0 }] }] } };
  const produce = (): Promise<unknown> => connection.send({ api: 'Produce', version: 11, body });
  await expect.poll(produce, { timeout: 60_000, interval: 100 }).toMatchObject(taken);
  connection.close();
}

export function transactionSuite(sides: () => Sides): void {
  describe('transactions', () => {
    test('kafka-transactions finds a transaction that no coordinator knows, and aborts it', async () => {
      const outcome = async (side: Side, ...args: string[]): Promise<string> => {
        const { exitCode, stdout, stderr } = await side.run('kafka-transactions', args);
        // The last two columns are the transaction's start time and its age in minutes.
        const table = words(stdout).replace(/ \d{13} \d+$/gm, ' <time>');
        return side.normalise(`exit ${exitCode}\n${table}\n${/[A-Za-z.]+Exception: [^\n]*/.exec(stderr)?.[0] ?? ''}`);
      };
      const told = await expectSame(sides(), async (side) => {
        await side.output('kafka-topics', ['--create', '--topic', 'hung', '--partitions', '1']);
        const verification = 'transaction.partition.verification.enable';
        const defaults = ['--entity-type', 'brokers', '--entity-default', '--alter'];
        // While verification is on, the broker rejects batches that the transaction coordinator does not know about.
        await side.output('kafka-configs', [...defaults, '--add-config', `${verification}=false`]);
        await produceInTransaction(side, 'hung', Date.now() - 2 * 3_600_000);
        await side.output('kafka-configs', [...defaults, '--delete-config', verification]);
        await side.produce('hung', ['behind it']);
        const read = async (timeoutMs: number): Promise<string> => {
          const { stdout } = await side.run('kafka-console-consumer', [
            ...['--topic', 'hung', '--from-beginning', '--isolation-level', 'read_committed'],
            ...['--max-messages', '1', '--timeout-ms', String(timeoutMs)],
          ]);
          return `reads: ${stdout.trim()}`;
        };
        const lines = [await read(NOTHING_COMES_MS)];
        for (const args of [
          ['find-hanging', '--broker-id', '1', '--max-transaction-timeout', '60'],
          ['find-hanging', '--broker-id', '1', '--max-transaction-timeout', '600'],
          ['find-hanging', '--topic', 'hung', '--partition', '0'],
          ['find-hanging', '--topic', 'hung'],
          ['find-hanging'],
          ['abort', '--topic', 'hung', '--partition', '0', '--start-offset', '7'],
          ['abort', '--topic', 'hung', '--partition', '0'],
          ['abort', '--topic', 'hung', '--partition', '0', '--start-offset', '0'],
          ['abort', '--topic', 'hung', '--partition', '0', '--start-offset', '0'],
          ['find-hanging', '--topic', 'hung', '--partition', '0'],
        ]) {
          lines.push(`${args.join(' ')}: ${await outcome(side, ...args)}`);
        }
        return [...lines, await read(60_000)].join('\n');
      });
      expect(told).toContain('hung 0 4242 3');
      expect(told).toMatch(/^reads: \n/);
      expect(told).toMatch(/reads: behind it$/);
    });
  });
}
