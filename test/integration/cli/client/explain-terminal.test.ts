import { Writable } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../../src/index.ts';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';

async function start() {
  const config = { 'offsets.topic.num.partitions': 1 };
  const kafka = await Broker.start({ port: 0, ephemeral: true, topics: [{ name: 'orders' }], config });
  onTestFinished(() => kafka.stop());
  return { kafka, cli: clientCli('-b', kafka.bootstrapServers) };
}

test('a terminal gets wrapped prose and a whole command on its own line, and a pipe one line for each finding', async () => {
  const { kafka, cli } = await start();
  await kafka.produce('orders', [{ value: 'a' }]);
  for (const group of ['billing', 'the crm']) await kafka.seek(group, { topic: 'orders', to: 'latest' });
  let printed = '';
  const terminal = new Writable({
    write(chunk, _, done) {
      printed += chunk;
      done();
    },
  });
  await cli('explain', { stdout: Object.assign(terminal, { isTTY: true, columns: 40 }) });
  const blocks = printed.split('\n\n').map((block) => block.trimEnd().split('\n'));
  const quoted = process.platform === 'win32' ? '"the crm"' : "'the crm'";
  expect(blocks.map((lines) => lines.at(-1))).toEqual(
    ['billing', quoted].map((name) => `ottla groups seek ${name} --to earliest -b ${kafka.bootstrapServers}`),
  );
  expect(blocks.flatMap((lines) => lines.slice(0, -1)).filter((line) => line.length > 40)).toEqual([]);
  expect(blocks[0]).toContainEqual(expect.stringMatching(/^To read the records again/));
  expect(await outputOf(cli('explain'))).toBe(blocks.map((lines) => `${lines.join(' ')}\n`).join(''));
});

test('without any group, a pipe stays empty and standard error says why', async () => {
  const { cli } = await start();
  expect(await cli('explain')).toMatchObject({ exitCode: 0, stdout: '', stderr: expect.stringMatching(/^No group/) });
  expect(await cli('explain --json')).toMatchObject({ stderr: '' });
});
