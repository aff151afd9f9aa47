// Follows docs/migrate/migrating.md on a directory that has more than topics, and checks what arrives on Apache Kafka.
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { developerSettings } from '../../../src/config/sources/developer-profile.ts';
import { Broker } from '../../../src/index.ts';
import { shareFetch, writeAccessRules, writeShareState } from '../../release/access-and-shares.ts';
import { cliOf } from '../../release/cli-process.ts';
import { ClusterClient, firstIn, listIn } from '../../release/cluster-client.ts';
import { Workload } from '../../release/workload.ts';
import { stepsOf } from '../../support/page-steps.ts';
import { repositoryPath, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { prepareJava, suiteTitle } from '../../support/toolchain.ts';
import { Reader } from './reader.ts';

const java = await prepareJava();
const page = readFileSync(join(repositoryPath, 'docs/migrate/migrating.md'), 'utf8');
const aclSettings = /^\| ACLs .*/m.exec(page)![0].match(/(?<=`)[\w.]+=[^`]+/g)!;
const steps = stepsOf(page).map((step) =>
  step.kind === 'file' ? { ...step, text: `${step.text}${aclSettings.join('\n')}\n` } : step,
);
const cli = cliOf(repositoryPath);
const ANY = 1;
const ANY_ACL = { resourceTypeFilter: ANY, patternTypeFilter: ANY, operation: ANY, permissionType: ANY };
const ALL_NAMES = { resourceNameFilter: null, principalFilter: null, hostFilter: null };

/** Returns the id of a record schema with this one field. */
async function register(url: string, subject: string, field: string): Promise<number> {
  const schema = JSON.stringify({ type: 'record', name: 'Order', fields: [{ name: field, type: 'int' }] });
  const headers = { 'content-type': 'application/json' };
  const body = JSON.stringify({ schema });
  const response = await fetch(`${url}/subjects/${subject}/versions`, { method: 'POST', headers, body });
  expect(response.status).toBe(200);
  return (await response.json()).id;
}

const ottla = (address: string, ...args: string[]) => runOrThrow('node', [cli, ...args, '--bootstrap', address]);

async function writeDirectory(dataDir: string): Promise<void> {
  const config = Object.fromEntries(aclSettings.map((line) => line.split('=')));
  const broker = await Broker.start({ dataDir, port: 0, config });
  try {
    const client = await ClusterClient.connect(broker.bootstrapServers);
    const workload = new Workload(client, Date.now());
    await client.send('FindCoordinator', 4, { keyType: 0, coordinatorKeys: ['workers'] });
    await writeShareState(client, workload);
    await writeAccessRules(client);
    expect(await register(broker.schemaRegistryUrl, 'orders-value', 'total')).toBe(1);
    await workload.createTopic('orders', 1, { 'confluent.value.schema.validation': 'true' });
    await workload.createTopic('plain', 1, { 'ottla.value.schema': 'orders-value' });
    await ottla(broker.bootstrapServers, 'produce', 'orders', '{"total":12}', '--value-schema', 'orders-value');
    await ottla(broker.bootstrapServers, 'produce', 'plain', '{"total":12}');
    client.close();
  } finally {
    await broker.stop();
  }
}

/** Makes `npm start`, `npx ottla` and Apache Kafka's scripts work in the folder. */
function readerIn(directory: string, classPath: string): Reader {
  const bin = join(directory, 'node_modules/.bin');
  mkdirSync(bin, { recursive: true });
  symlinkSync(cli, join(bin, 'ottla'));
  writeFileSync(join(directory, 'package.json'), JSON.stringify({ scripts: { start: 'exec ottla' } }));
  const server = '#!/bin/sh\nexec kafka-run-class.sh -Xmx512m kafka.Kafka "$@"\n';
  writeFileSync(join(bin, 'kafka-server-start.sh'), server, { mode: 0o755 });
  const inherited = Object.entries(process.env).filter(([name]) => !/^(npm_|INIT_CWD$|OTTLA_|KAFKA_)/.test(name));
  const PATH = [bin, join(repositoryPath, 'test/compat/java/bin'), process.env['PATH']].join(delimiter);
  const env = { ...Object.fromEntries(inherited), PATH, OTTLA_KAFKA_CLASSPATH: classPath };
  return new Reader({ directory, scratchPath: directory, env });
}

test('every file of the page lets one broker create the internal topics', () => {
  const needed = [...developerSettings(1)].filter(([name]) => /\.(replication\.factor|min\.isr)$/.test(name));
  const files = steps.filter((step) => step.kind === 'file');
  expect(files).toHaveLength(2);
  for (const { text } of files) for (const [name, value] of needed) expect(text).toContain(`${name}=${value}\n`);
});

describe.skipIf(java.kind === 'missing')(suiteTitle('the way out', java), { timeout: 900_000 }, () => {
  test('brings schemas, share groups, users, ACLs and mapped topics to Apache Kafka', async () => {
    const folder = temporaryFolder('migrating');
    onTestFinished(folder.remove);
    await writeDirectory(join(folder.path, 'data'));
    const reader = readerIn(folder.path, java.kind === 'ready' ? java.tools.classPath : '');
    await reader.follow(steps, async (output, firstPort) => {
      const address = `127.0.0.1:${firstPort + 2}`;
      const client = await ClusterClient.connect(address);
      onTestFinished(() => client.close());
      expect(listIn(await client.send('Metadata', 12, { topics: [] }), 'brokers')).toMatchObject([{ nodeId: 2 }]);

      const url = /registry is ready at (\S+)/.exec(output)![1]!;
      expect(await register(url, 'paid-value', 'amount')).toBe(2);
      expect(await register(url, 'orders-value', 'total')).toBe(1);
      const read = (...args: string[]) => ottla(address, 'consume', ...args, '--until-end', '--registry', url);
      expect(await read('orders', '--decode')).toBe('{"total":12}\n');
      expect(await read('plain', '--value-schema', 'orders-value', '--schema-id-in', 'none')).toBe('{"total":12}\n');
      // Apache Kafka validates all settings of a topic when one of them changes.
      for (const topic of ['orders', 'plain'])
        await ottla(address, 'configs', 'set', '--topic', topic, 'retention.ms=-1');

      const users = await client.send('DescribeUserScramCredentials', 0, { users: null });
      expect(firstIn(users, 'results')).toMatchObject({ user: 'carol' });
      const { resources } = await client.send('DescribeAcls', 3, { ...ANY_ACL, ...ALL_NAMES });
      expect(resources).toContainEqual(
        expect.objectContaining({ resourceName: 'job', acls: [expect.objectContaining({ principal: 'User:carol' })] }),
      );
      // The other offsets were accepted or rejected on Ottla.
      const { acquired } = await shareFetch(client, 'AAAAAAAAAAAAAAAAAAAAAg');
      expect(acquired.map((range) => range.split(' ')[0])).toEqual(['2-2', '4-4']);
    });
  });
});
