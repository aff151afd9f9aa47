// Checks that this Node's V8 still behaves as src/cli/garbage-collection.ts assumes. Collections are counted, not timed.
import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test } from 'vitest';
import { createTopic, waitForEnd } from '../../bench/harness/log-data.ts';
import { buildBatch } from '../../src/wire/records/records.ts';
import { RawConnection } from '../support/clients/raw-client.ts';
import { ottlaMainPath, startOttla } from '../support/clusters/brokers.ts';
import { repositoryPath, runOrThrow } from '../support/processes.ts';

const moduleUrl = pathToFileURL(join(repositoryPath, 'dist/src/cli/garbage-collection.js'));

/** Counts the full collections in `--trace-gc` output, except those forced by `gc()`. */
const fullCollections = (printed: string): number =>
  printed.split('\n').filter((line) => line.includes('Mark-Compact') && !line.includes('testing')).length;

const PRINTS_FLAGS = `data:text/javascript,${encodeURIComponent(`
  import v8 from 'node:v8';
  const set = v8.setFlagsFromString;
  v8.setFlagsFromString = (flags) => { console.error('V8 flag', flags); set(flags); };`)}`;

/** Produces gzip batches, each of which the broker decompresses into a new buffer. Returns the broker's output. */
async function outputUnderLoad(batchCount: number, properties: Record<string, string> = {}): Promise<string> {
  const broker = await startOttla({ nodeArguments: ['--trace-gc', '--import', PRINTS_FLAGS], properties });
  onTestFinished(() => broker.remove());
  await createTopic(broker, 't', {});
  await waitForEnd(broker, 't');
  const value = Buffer.alloc(100_000, randomBytes(4000));
  const records = buildBatch({ nowMs: Date.now(), compressionType: 'gzip', records: [{ key: null, value }] });
  const body = { acks: 1, timeoutMs: 60_000, topicData: [{ name: 't', partitionData: [{ index: 0, records }] }] };
  const connection = await RawConnection.open({ host: '127.0.0.1', port: broker.port });
  for (let count = 0; count < batchCount; count++) await connection.send({ api: 'Produce', version: 9, body }, 60_000);
  connection.close();
  expect(await waitForEnd(broker, 't')).toBe(batchCount);
  await broker.stop();
  expect(broker.output()).toContain('Scavenge');
  return broker.output();
}

test('compressed batches cause few full collections', { timeout: 120_000 }, async () => {
  const output = await outputUnderLoad(10_000);
  expect(output).toContain('V8 flag --heap-growing-percent');
  expect(fullCollections(output)).toBeLessThan(8);
});

test('ottla.gc.tuning.enable=false sets no V8 flag', { timeout: 120_000 }, async () => {
  expect(await outputUnderLoad(2000, { 'ottla.gc.tuning.enable': 'false' })).not.toContain('V8 flag');
});

test('old-generation garbage is collected before it fills the headroom meant for buffers', {
  timeout: 60_000,
}, async () => {
  // The program retains 10 MB, as a broker does, and allocates 32 MB of garbage.
  const program = `
    import { setImmediate } from 'node:timers/promises';
    import { tuneGarbageCollection } from '${moduleUrl}';
    const kept = Array.from({ length: 150_000 }, (_, index) => ({ index }));
    tuneGarbageCollection(64 * 2 ** 20);
    for (let turn = 0; turn < 4000; turn++) {
      if (turn < 5) gc();
      kept[turn % 400] = new Array(1000);
      await setImmediate();
    }`;
  // GC helper threads are disabled, because their share of the CPU varies from run to run.
  const flags = ['--trace-gc', '--expose-gc', '--single-threaded-gc', '--max-semi-space-size=1'];
  const printed = await runOrThrow(process.execPath, [...flags, '--input-type=module', '--eval', program]);
  expect(fullCollections(printed)).toBeGreaterThan(0);
});

test('with a small heap limit, one collection does not lead to the next', { timeout: 60_000 }, async () => {
  const program = `
    import { setTimeout } from 'node:timers/promises';
    import { tuneGarbageCollection } from '${moduleUrl}';
    const kept = Array.from({ length: 150_000 }, (_, index) => ({ index }));
    tuneGarbageCollection(64 * 2 ** 20);
    for (let turn = 0; turn < 200; turn++) {
      if (turn < 2) gc();
      await setTimeout(1, kept);
    }`;
  const flags = ['--trace-gc', '--expose-gc', '--max-old-space-size=48'];
  const printed = await runOrThrow(process.execPath, [...flags, '--input-type=module', '--eval', program]);
  expect(fullCollections(printed)).toBeLessThan(3);
});

test('code caches are read and written under the default flags', { timeout: 60_000 }, async () => {
  const program = `
    import { setImmediate } from 'node:timers/promises';
    import { cachedDataVersionTag } from 'node:v8';
    import { tuneGarbageCollection } from '${moduleUrl}';
    import { withDefaultV8Flags } from '${new URL('v8-flags.js', moduleUrl)}';
    const atStart = cachedDataVersionTag();
    process.once('exit', () => console.log(withDefaultV8Flags(cachedDataVersionTag) === atStart, cachedDataVersionTag() === atStart));
    tuneGarbageCollection(64 * 2 ** 20);
    for (let turn = 0; turn < 5; turn++) {
      gc();
      await setImmediate();
    }`;
  expect(await runOrThrow(process.execPath, ['--expose-gc', '--input-type=module', '--eval', program])).toBe(
    'true false\n',
  );
});

test('a reader turns off pretenuring, and another command sets no flag', { timeout: 60_000 }, async () => {
  const printed = (command: string) =>
    runOrThrow('sh', [
      '-c',
      '"$0" --import "$1" "$2" "$3" --help 2>&1',
      process.execPath,
      PRINTS_FLAGS,
      ottlaMainPath(),
      command,
    ]);
  const output = await printed('consume');
  expect(output).toContain('V8 flag --no-allocation-site-pretenuring');
  expect(output).not.toMatch(/illegal|unrecognized/i);
  expect(await printed('topics')).not.toContain('V8 flag');
});
