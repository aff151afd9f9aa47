// The commands report what they have assumed about a time zone or a schema id.
import { afterAll, describe, expect, test, vi } from 'vitest';
import { timeMs } from '../../../../src/cli/client/flags/flag-values.ts';
import { Broker } from '../../../../src/index.ts';
import { parseJump } from '../../../../src/toolkit/console/records/jump.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';

vi.stubEnv('TZ', 'America/New_York');
const record = (field: string) => ({ schema: { type: 'record', name: 'R', fields: [{ name: field, type: 'int' }] } });
// Without retention, an old timestamp causes no warning.
const config = { 'log.retention.ms': -1 };
const start = (schemas) => Broker.start({ port: 0, ephemeral: true, config, topics: [{ name: 'u' }], schemas });
const source = await start({ orders: record('total') });
const target = await start({ people: record('age'), orders: record('total') });
afterAll(async () => {
  vi.unstubAllEnvs();
  await Promise.all([source.stop(), target.stop()]);
});
const cli = clientCli('--bootstrap', target.bootstrapServers);

describe('a time', () => {
  test.each([
    ['2026-12-28', '2026-12-28T00:00Z', /UTC.*2026-12-28T00:00:00Z/],
    ['2026-12-28T00:00', '2026-12-28T05:00Z', /America\/New_York.*2026-12-28T05:00:00Z/],
    ['2026-11-01 01:30', '2026-11-01T05:30Z', /America\/New_York.*2026-11-01T05:30:00Z/],
    ['2026-03-08T02:30+01:00', '2026-03-08T01:30Z', /^$/],
    ['2026-03-08 02:30 UTC', '2026-03-08T02:30Z', /^$/],
  ])('%s is %s', async (text, moment, note) => {
    expect((await cli(['produce', 't', text, '--timestamp', text])).stderr).toMatch(note);
    expect((await target.records('t')).find((each) => each.text() === text)!.timestamp).toBe(Date.parse(moment));
  });

  test.each(['consume u --until', 'copy u t --since', 'events --since', 'topics trim u --to-time'])(
    'is reported by %s',
    async (line) => {
      expect((await cli(`${line} 2020-12-28`)).stderr).toContain('2020-12-28T00:00:00Z');
    },
  );

  test.each(['2026-11-31', '2026-13-01', '2021-02-29T10:00Z', '2020-03-08T02:30', '2020-03-08 02:30'])(
    '%s is refused',
    (text) => {
      expect(() => timeMs(text)).toThrow('does not exist');
    },
  );

  test('that the clocks skip is refused by the console', () => {
    expect(parseJump('2026-03-08 02:30')).toBeNull();
    expect(parseJump('2026-03-08 02:30Z')).not.toBeNull();
  });
});

test('a pipe warns that it carries schema ids, and its recipe translates them', async () => {
  for (const topic of ['raw', 'orders']) await outputOf(cli(`produce ${topic}`));
  await source.produce('orders', [{ value: { total: 12 } }, { value: { total: 13 } }], { valueSchema: 'orders' });
  const read = (flags: string) =>
    outputOf(clientCli('--bootstrap', source.bootstrapServers)(`consume orders --until-end ${flags}`));
  for (const input of [await read('--json'), await read('--json --decode')]) {
    const { stderr } = await cli('produce raw --json', { input });
    expect(stderr).toMatch(/^ottla: warning: .*line 1.*schema id 1\b.*--decode.*--value-schema.*\n$/);
    // A suggested command would get the target's address, but the records must be read from the source.
    expect(stderr).not.toMatch(/"[^"]*consume/);
    expect(await cli('produce raw --json --keep-schema-ids', { input })).toMatchObject({ exitCode: 0, stderr: '' });
  }
  const input = await read('--json --decode');
  expect((await cli('produce orders --json --value-schema orders', { input })).stderr).toBe('');
  expect((await target.records('orders', { decode: true }))[0]!.decodedValue).toEqual({ total: 12 });
});

test('a pipe does not warn of schema ids that it has read from the same broker', async () => {
  for (const broker of [source, target]) {
    await broker.createTopic('letters');
    await broker.createTopic('retried');
    await broker.produce('letters', [{ value: { total: 1 } }, { value: { total: 2 } }], { valueSchema: 'orders' });
  }
  const piped = async (broker, edit = (text) => text) => {
    const input = await outputOf(
      clientCli('--bootstrap', broker.bootstrapServers)('consume letters --until-end --json'),
    );
    return cli('produce retried --json', { input: edit(input) });
  };
  const warned = { exitCode: 0, stderr: expect.stringContaining('another registry') };
  expect(await piped(target)).toMatchObject({ exitCode: 0, stderr: '' });
  expect(await piped(source)).toMatchObject(warned);
  for (const field of ['partition', 'offset'])
    expect(await piped(target, (text) => text.replace(`"${field}":0`, `"${field}":99`))).toMatchObject(warned);
});
