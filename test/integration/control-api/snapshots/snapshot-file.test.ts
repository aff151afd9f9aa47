import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { afterAll, describe, expect, it } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { readSnapshotFile } from '../../../../src/local/snapshot-file.ts';
import { readStartup } from '../../../../src/local/start/content.ts';
import { loadPlanConfig } from '../../../../src/local/start/plan-config.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { temporaryFolder } from '../../../support/processes.ts';
import { planOfFlags } from '../../../support/start-plan.ts';
import { call } from '../http/http-client.ts';

const folder = temporaryFolder('snapshot-file');
const path = `${folder.path}/state.json`;
const broker = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'orders', records: [{ value: 1 }] }] });
afterAll(() => broker.stop().finally(folder.remove));
await broker.seek('Zürich', { topic: 'orders', to: 'latest' });
const snapshot = await broker.snapshot();
const exported = await broker.exportSnapshot(snapshot);
const text = JSON.stringify(exported);
const corrupt = JSON.stringify(exported, (name, value) => {
  if (name !== 'batches') return value;
  const bytes = Buffer.from(value, 'base64');
  return bytes.fill(7, bytes.length - 1).toString('base64');
});

function read(content: string | Buffer) {
  writeFileSync(path, content);
  return readSnapshotFile(path);
}

describe('a snapshot file', () => {
  it.each([
    ['UTF-8 with a byte order mark', `\ufeff${text}`],
    ['indented JSON with CRLF', `${JSON.stringify(exported, null, 2).replaceAll('\n', '\r\n')}\r\n`],
    ['UTF-16LE, as PowerShell saves it', Buffer.from(`\ufeff${text}\r\n`, 'utf16le')],
    ['UTF-16BE', Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ])('may be %s', (_name, content) => {
    expect(read(content)).toEqual(exported);
  });

  it.each([
    ['is empty', ''],
    ['is not valid JSON', text.slice(0, -5)],
    ['is not valid UTF-8', Buffer.from(text, 'latin1')],
    ['If the file is compressed', gzipSync(text)],
    ['is not an exported snapshot', 'null'],
    ['has only the ID', JSON.stringify(snapshot)],
    ['Upgrade Ottla', JSON.stringify({ ...exported, version: 2 })],
    ['has no valid version', JSON.stringify({ ...exported, version: '1' })],
    ['wrong checksum', corrupt],
    ['which is the limit', '['.repeat(1000)],
  ])('is refused with "%s"', (message, content) => {
    expect(() => read(content)).toThrow(message);
    expect(() => read(content)).toThrow(
      expect.objectContaining({ code: 'OTTLA_INVALID_OPTION', message: expect.stringContaining(path) }),
    );
  });

  it('must exist, and not be a directory', () => {
    expect(() => readSnapshotFile(`${path}.absent`)).toThrow('there is no such file');
    expect(() => readSnapshotFile(folder.path)).toThrow('it is a directory');
  });
});

it('ottla snapshot export writes the current state or a given snapshot, and leaves no snapshot behind', async () => {
  const cli = clientCli('--bootstrap', broker.bootstrapServers);
  await broker.createTopic('later');
  await outputOf(cli(['snapshot', 'export', path]));
  expect(readFileSync(path, 'utf8')).toContain('"later"');
  await outputOf(cli(['snapshot', 'export', path, '--id', snapshot.id]));
  expect(readSnapshotFile(path)).toEqual(exported);
  expect((await cli(['snapshot', 'export', folder.path])).stderr).toContain('it is a directory');
  expect((await cli(['snapshot', 'export', `${path}.new`, '--id', 'absent'])).stderr).toContain('no snapshot');
  expect(existsSync(`${path}.new`)).toBe(false);
  expect((await call(broker.bootstrapServers, 'GET /api/v1/snapshots')).json).toMatchObject([{ id: snapshot.id }]);
});

it.each([
  [['--no-format'], 'cannot be used with --no-format'],
  [['--override', 'controller.quorum.voters=1@127.0.0.1:1,2@127.0.0.1:2'], 'one of several'],
])('--from is refused with %j', async (args, message) => {
  const plan = await planOfFlags(['--from', path, '--data-dir', `${folder.path}/data`, ...args]);
  const { config } = await loadPlanConfig(plan);
  await expect(readStartup(plan, config, [])).rejects.toThrow(message);
});

it.each([{}, { brokers: 1 }])('Broker.start(%j) refuses the directory of a copy that failed', async (options) => {
  const dataDir = `${folder.path}/failed-${Object.keys(options).length}`;
  const from = JSON.parse(text);
  from.content.groups[0].offsets[0].metadata = 'x'.repeat(5000);
  await expect(Broker.start({ ...options, port: 0, dataDir, from })).rejects.toThrow('could not be copied');
  await expect(Broker.start({ ...options, port: 0, dataDir })).rejects.toThrow('holds only a part of a snapshot');
});
