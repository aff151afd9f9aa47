import { PassThrough, Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { runTool } from '../../../../src/cli/kafka-tools/run-tool.ts';
import { clientCli } from '../../../support/clients/client-cli.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';

/** Each record fills a batch. The broker acknowledges the first, and stores the second but returns an error for it. */
const values = ['a', 'b', 'c'].map((letter) => letter.repeat(600));
const records = values.map((value) => ({ value }));
const input = values.join('\n');

async function start(kind = 'broker') {
  const topics = [{ name: 'from' }, { name: 'to', configs: { 'max.message.bytes': '1000' } }];
  const kafka = await startTestkit(kind, { topics });
  await kafka.produce('from', records);
  await kafka.fault({ api: 'Produce', topic: 'to', skip: 1, when: 'after', error: 'UNKNOWN_SERVER_ERROR' });
  return { kafka, cli: clientCli('--bootstrap', kafka.bootstrapServers) };
}

it('produce says which lines were written, may have been, and were not', async () => {
  const { kafka, cli } = await start();
  const { stderr } = await cli('produce to --json', { input: records.map((each) => JSON.stringify(each)).join('\n') });
  expect(JSON.parse(stderr).error).toMatchObject({
    message: expect.stringMatching(
      /1 record was written\. 1 more may have been stored: line 2\. Not written: everything from line 3 on\.$/,
    ),
    write: {
      written: 1,
      uncertain: 1,
      uncertainRanges: [{ first: 2, last: 2 }],
      unwrittenRanges: [{ first: 3, last: null }],
    },
  });
  expect(await kafka.records('to')).toHaveLength(2);
});

it('copy names the offsets', async () => {
  const { cli } = await start();
  expect(JSON.parse((await cli('copy from to --json')).stderr).error).toMatchObject({
    message: expect.stringMatching(
      /copied 1 record\. 1 more may have been stored: partition 0 at offset 1\. Still to copy: partition 0 from offset 1\.$/,
    ),
    write: { written: 1, uncertain: 1, unwrittenRanges: [{ partition: 0, first: 2, last: 2 }] },
  });
});

it("Kafka's console producer names the lines", async () => {
  const { kafka } = await start();
  const stderr = new PassThrough();
  const args = ['kafka-console-producer', '--bootstrap-server', kafka.bootstrapServers, '--topic', 'to'];
  expect(await runTool(args, { stdin: Readable.from([Buffer.from(input)]), stdout: stderr, stderr })).toBe(1);
  expect(String(stderr.read())).toMatch(
    /UnknownServerException.*1 record was written\. 1 more may have been stored: line 2\./,
  );
});

it('a batch stays uncertain if its response was lost and its retry is refused', async () => {
  const kafka = await startTestkit('broker', { topics: [{ name: 'to' }] });
  await kafka.fault({ api: 'Produce', when: 'after', disconnect: true });
  await kafka.fault({ api: 'Produce', error: 'TOPIC_AUTHORIZATION_FAILED', times: 'always' });
  const cli = clientCli('--bootstrap', kafka.bootstrapServers);
  expect((await cli('produce to a b')).stderr).toMatch(/ 2 records may have been stored: value 1 to value 2\.\n$/);
  expect((await cli('produce to c d')).stderr).toMatch(/ No record was written\.\n$/);
  expect(await kafka.records('to')).toHaveLength(2);
});

it.each(['broker', 'remote broker'])('the error of a %s has the outcome', async (kind) => {
  const kafka = await startTestkit(kind, { topics: [{ name: 'to' }] });
  await kafka.fault({ disk: 'full' });
  await expect(kafka.produce('to', records)).rejects.toMatchObject({
    message: expect.stringMatching(/No record was written\.$/),
    write: { written: 0, uncertain: 0, uncertainRanges: [], unwrittenRanges: [{ first: 0, last: 2 }] },
  });
});
