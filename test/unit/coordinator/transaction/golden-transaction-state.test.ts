// `__transaction_state` as an official 4.3.1 broker left it: committed, aborted and open transactions.
import { expect, test } from 'vitest';
import { transactionRecordCodec } from '../../../../src/coordinator/transaction/transaction-records.ts';
import { lastOffset } from '../../../../src/wire/records/record-batch.ts';
import { batches, readRecords } from '../../../../src/wire/records/records.ts';
import { readExpectedDirectory, unpackDataDirectory } from '../../../support/disks/data-directory.ts';
import { MemoryPartitions } from '../support.ts';
import { ServiceFixture } from './service-fixture.ts';

const files = unpackDataDirectory('main', '/data');
const stateLogs = files
  .list('/data')
  .filter((name) => name.startsWith('__transaction_state-'))
  .map((name) => files.readFile(`/data/${name}/00000000000000000000.log`));

test('the records round-trip byte for byte', () => {
  let count = 0;
  for (const log of stateLogs) {
    for (const { position, sizeInBytes } of batches(log)) {
      for (const { key, value } of readRecords(log.subarray(position, position + sizeInBytes))) {
        const record = transactionRecordCodec.decode(key!, value);
        expect(record.kind).toBe('transaction');
        const encoded = transactionRecordCodec.encode(record);
        expect(encoded.key.equals(key!)).toBe(true);
        expect(encoded.value!.toString('hex')).toBe(value!.toString('hex'));
        count++;
      }
    }
  }
  expect(count).toBeGreaterThan(10);
});

test('each transactional id is in the state that official clients saw', async () => {
  const states = new Map<string, string>();
  for (const bytes of stateLogs) {
    const log = new MemoryPartitions();
    for (const { position, sizeInBytes } of batches(bytes))
      log.batches.push(bytes.subarray(position, position + sizeInBytes));
    log.logEndOffset = log.batches.length === 0 ? 0 : lastOffset(log.batches.at(-1)!, 0) + 1;
    log.highWatermark = log.logEndOffset;
    const { service } = await new ServiceFixture({ log }).load(1);
    const all = { states: [], producerIds: [], durationMs: -1 };
    for (const { transactionalId, state } of (await service.listTransactions(all)).transactions)
      states.set(transactionalId, state);
  }
  const expected = readExpectedDirectory('main');
  expect([...states].sort()).toEqual(
    expected.transactions.map(({ transactionalId, state }) => [transactionalId, state]).sort(),
  );
});
