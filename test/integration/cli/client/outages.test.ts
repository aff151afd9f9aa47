import { PassThrough, Writable } from 'node:stream';
import { expect, it } from 'vitest';
import { clientCli, outputOf } from '../../../support/clients/client-cli.ts';
import { startTestkit } from '../../../support/clusters/front-ends.ts';
import { until } from '../../../support/until.ts';

it('names the fault that has filled the disk, when a change fails for it', async () => {
  const kafka = await startTestkit('broker', { topics: [{ name: 'lines' }] });
  await kafka.produce('lines', [{ value: 'a' }]);
  await kafka.fault({ api: 'DeleteRecords', error: 'KAFKA_STORAGE_ERROR', times: 'always' });
  const full = await kafka.fault({ disk: 'full' });
  const { stderr } = await clientCli('--bootstrap', kafka.bootstrapServers)('topics empty lines');
  expect(stderr).toContain(`KAFKA_STORAGE_ERROR. Fault ${full.id} has filled the disk of broker 1.`);
});

it('writes and reads each record once, although the only broker that the commands were given is killed', async () => {
  const kafka = await startTestkit('cluster', { topics: [{ name: 'lines', partitions: 3, replicas: 3 }] });
  const { brokers } = await kafka.describeCluster();
  const { partitions } = await kafka.topic('lines');
  const leader = brokers.find(({ nodeId }) => nodeId === partitions[0]!.leader)!;
  const cli = clientCli('--bootstrap', `${leader.host}:${leader.port}`);
  const [input, stdout] = [new PassThrough(), new PassThrough()];
  let printed = '';
  stdout.on('data', (chunk) => {
    printed += chunk;
  });
  const consuming = cli('consume lines --partition 0 --from-beginning --max 2', { stdout });
  const producing = cli('produce lines', { input });
  input.write('before\n');
  await until(() => printed === 'before\n');

  await kafka.kill(leader.nodeId);
  input.end('after\n');
  await Promise.all([outputOf(producing), outputOf(consuming)]);
  expect(printed).toBe('before\nafter\n');
  expect(await kafka.records('lines')).toHaveLength(2);
});

it.each(['a crash', 'a shutdown'])('follows the events of a broker that returns after %s', async (stop) => {
  const kafka = await startTestkit('cluster');
  await kafka.createTopic('before');
  const { nodeId, host, port } = (await kafka.describeCluster()).brokers.at(-1)!;
  const topics: string[] = [];
  const stdout = new Writable({
    write(chunk, _, done) {
      topics.push(JSON.parse(chunk).topic);
      done(topics.length === 1 ? null : Object.assign(new Error('closed'), { code: 'EPIPE' }));
    },
  });
  const following = clientCli('--bootstrap', `${host}:${port}`)('events -f --json --kind topic-created', { stdout });
  await until(() => topics.length === 1);

  if (stop === 'a crash') await kafka.kill(nodeId);
  await kafka.restart(nodeId);
  await kafka.createTopic('after');
  await outputOf(following);
  expect(topics).toEqual(['before', 'after']);
});
