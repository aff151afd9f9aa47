// A command that creates its topic keeps retention from deleting the old records that it writes.
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { clientCli } from '../../../support/clients/client-cli.ts';

const timestamp = Date.now() - 30 * 86_400_000;
const records = [{ value: 'new' }, { value: 'old', timestamp }];
const input = records.map((record) => JSON.stringify(record)).join('\n');
const broker = await Broker.start({
  port: 0,
  ephemeral: true,
  topics: [{ name: 'seeded', records }, { name: 'existing' }],
});
afterAll(() => broker.stop());
const cli = clientCli('--bootstrap', broker.bootstrapServers);

test.each([
  ['piped', 'produce piped --json'],
  ['copied', 'copy seeded copied --keep-timestamps'],
])('the new topic %s keeps its old records', async (topic, line) => {
  expect(await cli(line, { input })).toMatchObject({
    exitCode: 0,
    stderr: expect.stringContaining('now has retention.ms=-1'),
  });
  expect((await broker.topic(topic)).configs).toEqual({ 'retention.ms': '-1' });
  expect(await broker.records(topic)).toHaveLength(2);
});

test.each([
  ['existing', 'produce existing --json', input],
  ['existing', 'copy seeded existing --keep-timestamps', ''],
  ['flagged', 'produce flagged --json --timestamp 30d', input],
  ['recent', 'produce recent --json', JSON.stringify({ value: 'v', timestamp: Date.now() })],
  ['renewed', 'copy seeded renewed', ''],
])('%s keeps the default retention after %s', async (topic, line, input) => {
  expect(await cli(line, { input })).toMatchObject({ exitCode: 0 });
  expect((await broker.topic(topic)).configs).toEqual({});
});

test('a user who may not change the retention is refused before the write', async () => {
  const config = { 'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer' };
  const secured = await Broker.start({ port: 0, ephemeral: true, config });
  onTestFinished(() => secured.stop());
  await secured.addAcls([
    { principal: 'User:ANONYMOUS', topic: 't', operations: ['CREATE', 'WRITE', 'DESCRIBE_CONFIGS'] },
  ]);
  const line = 'produce t --json --no-topic-schema';
  const { exitCode, stderr } = await clientCli('--bootstrap', secured.bootstrapServers)(line, { input });
  expect(exitCode).not.toBe(0);
  expect(stderr).toMatch(/Cannot write line 2.*retention.ms=-1/);
  expect((await secured.records('t')).map(({ value }) => String(value))).not.toContain('old');
});
