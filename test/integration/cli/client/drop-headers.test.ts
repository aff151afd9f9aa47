// A retried dead letter must not keep the header that counts its attempts.
import { afterAll, expect, test } from 'vitest';
import { Broker, connect } from '../../../../src/index.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';

const broker = await Broker.start({ port: 0, ephemeral: true });
afterAll(() => broker.stop());
const names = ['attempt', 'attempts', 'attempt', 'dlt-a', 'dlt-b', '__value_schema_id'];
await broker.produce('dlq', [{ value: Buffer.from('v'), headers: names.map((name) => [name, '3']) }]);
const namesIn = async (topic) => (await broker.records(topic))[0].rawHeaders.map(([name]) => name);

test('the command drops headers by name and by prefix, after it has filtered by them', async () => {
  const line = 'copy dlq cli --drop-header attempt --drop-header dlt-* --filter has(headers.attempt)';
  await outputOf(clientCli('--bootstrap', broker.bootstrapServers)(line));
  expect([await namesIn('cli'), await namesIn('dlq')]).toEqual([['attempts', '__value_schema_id'], names]);
});

test.each([
  ['all', ['*'], ['__value_schema_id']],
  ['none', ['*', '__value_schema_id'], []],
])('only its full name drops the header of a schema id: %s', async (to, dropHeaders, kept) => {
  await (await connect(broker.bootstrapServers)).copyRecords('dlq', { to, dropHeaders });
  expect(await namesIn(to)).toEqual(kept);
});
