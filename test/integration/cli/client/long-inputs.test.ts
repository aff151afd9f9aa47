import { once } from 'node:events';
import { PassThrough, Readable } from 'node:stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import { Output } from '../../../../src/cli/client/output/output.ts';
import { retainedBytes } from '../../../../src/toolkit/client/records/fetched-batches.ts';
import { Producer } from '../../../../src/toolkit/client/records/producer.ts';
import { Reader } from '../../../../src/toolkit/client/records/reader.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { seededRandom } from '../../../support/disks/logs.ts';

it('writes an input of many chunks in order, with progress, and prints it again in a group', async () => {
  const kafka = await startTestkit('broker', { topics: [{ name: 'lines' }] });
  const cli = clientCli('--bootstrap', kafka.bootstrapServers);
  const progress = vi.spyOn(Output.prototype, 'progress');
  onTestFinished(() => progress.mockRestore());
  const chunks = Array.from({ length: 200 }, (_, chunk) =>
    Buffer.from(Array.from({ length: 100 }, (_, line) => `${chunk} ${line}\n`).join('')),
  );
  await outputOf(cli('produce lines', { input: Readable.from(chunks) }));
  expect(progress).toHaveBeenLastCalledWith(expect.stringMatching(/^Wrote 20,?000 records$/));
  expect(await outputOf(cli('consume lines --until-end --group all'))).toBe(chunks.join(''));
  expect((await kafka.group('all')).partitions).toMatchObject([{ committedOffset: 20_000 }]);

  await outputOf(cli('copy lines backup'));
  expect(progress).toHaveBeenLastCalledWith('Read 20000 of 20000 offsets (100%): 20000 copied');
  await outputOf(cli('consume lines --until-end --search absent'));
  expect(progress).toHaveBeenLastCalledWith(expect.stringMatching(/^Searched 20,?000 .*: 0 found/));
});

it('copies many partitions in the order of a plain read, although it refills them in parts', async () => {
  const kafka = await startTestkit('broker', { topics: [{ name: 'from', partitions: 400 }, { name: 'to' }] });
  const random = seededRandom(1);
  const startMs = Date.now();
  for (let write = 0; write < 10; write++) {
    // Four partitions have several times their share of the merge's memory.
    const records = Array.from({ length: 300 }, (_, index) => ({
      key: `${write} ${index}`,
      value: 'v'.repeat(random.nextInt(3000)),
      partition: random.nextInt(index % 3 === 0 ? 400 : 4),
      timestamp: startMs + write * 10 + random.nextInt(20),
    }));
    await kafka.produce('from', records);
  }
  await outputOf(clientCli('--bootstrap', kafka.bootstrapServers)('copy from to'));
  const keysOf = async (topic: string) => (await kafka.records(topic)).map(({ key }) => String(key));
  expect(await keysOf('to')).toEqual(await keysOf('from'));
});

it('fetches each batch of a wide topic once', async () => {
  const kafka = await startTestkit('broker', { topics: [{ name: 'from', partitions: 200 }, { name: 'to' }] });
  const value = Buffer.alloc(100);
  const records = Array.from({ length: 80_000 }, (_, index) => ({ value, partition: index % 200 }));
  await kafka.produce('from', records);
  const poll = vi.spyOn(Reader.prototype, 'poll');
  onTestFinished(() => poll.mockRestore());
  await outputOf(clientCli('--bootstrap', kafka.bootstrapServers)('copy from to'));
  // The topic has 9 MB, and a response 4 MiB.
  expect(poll).toHaveBeenCalledTimes(3);
});

it('keeps few decompressed batches in memory while it merges a wide topic', async () => {
  const kafka = await startTestkit('broker', {
    topics: [{ name: 'from', partitions: 150, configs: { 'compression.type': 'gzip' } }, { name: 'to' }],
  });
  const value = Buffer.alloc(20_000);
  const records = Array.from({ length: 6000 }, (_, index) => ({ value, partition: index % 150 }));
  await kafka.produce('from', records);
  const poll = vi.spyOn(Reader.prototype, 'poll');
  onTestFinished(() => poll.mockRestore());
  await kafka.copyRecords('from', { to: 'to', max: 1 });
  // Each partition has a batch of 800 kB, of which a poll decodes only a share.
  const polled = poll.mock.settledResults.map(({ value }) => retainedBytes(value));
  expect(Math.max(...polled)).toBeLessThan(40_000_000);
});

it('limits the tiny records that a copy holds, whatever the number of partitions', async () => {
  const kafka = await startTestkit('broker', {
    topics: [
      { name: 'from', partitions: 2 },
      { name: 'to', partitions: 500 },
    ],
  });
  const cli = clientCli('--bootstrap', kafka.bootstrapServers);
  await outputOf(cli('produce from --spread', { input: '\n'.repeat(120_000) }));
  using poll = vi.spyOn(Reader.prototype, 'poll');
  using send = vi.spyOn(Producer.prototype, 'send');
  await outputOf(cli('copy from to'));
  expect(Math.max(...poll.mock.settledResults.map(({ value }) => value.length))).toBeLessThan(50_000);
  expect(Math.max(...send.mock.calls.map(([{ records }]) => records.length))).toBe(50_000);
});

it('creates a topic again that was deleted just after the previous line of a slow input', async () => {
  const kafka = await startTestkit('broker', { topics: [{ name: 'lines' }] });
  const [input, stdout] = [new PassThrough(), new PassThrough()];
  const running = clientCli('--bootstrap', kafka.bootstrapServers)('produce lines --json', { input, stdout });
  input.write('{"value":"a"}\n');
  await once(stdout, 'data');
  await kafka.deleteTopic('lines');
  input.end('{"value":"b"}\n');
  await outputOf(running);
  expect((await kafka.records('lines')).map(({ value }) => String(value))).toEqual(['b']);
});
