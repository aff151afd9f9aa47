// What `ottla run` says about its console, and about the listeners of a project file.
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ottlaMainPath } from '../support/clusters/brokers.ts';
import { newCertificates } from '../support/clusters/secured.ts';
import { freePort, repositoryPath, run, temporaryFolder } from '../support/processes.ts';

const node = process.execPath;
const hasScript = spawnSync('script', ['--version']).status === 0;
const UNUSED = 'no client connected';

function project(files: Record<string, string> = {}) {
  const { path: cwd, remove } = temporaryFolder('run');
  onTestFinished(remove);
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, name), text);
  return (...args: string[]) => run(node, [ottlaMainPath(), 'run', ...args], { cwd });
}

test("--print-console prints the console's address, or says that there is none", async () => {
  const printUrl = ['--env', 'URL={httpUrl}', '--', node, '-p', 'process.env.URL'];
  const { stdout, stderr } = await project()('--print-console', ...printUrl);
  expect(stdout).toMatch(/^http:\S+\n$/);
  expect(stderr).toContain(`ottla: console at ${stdout}`);

  const off = await project()('--print-console', '--override', 'ottla.http.enable=false', '--', node, '-e', '');
  expect(off.stderr).toContain('this broker has no console');
});

test.runIf(hasScript).each([
  ['', /^ottla: console at http:\S+\r\nfirst\r\n/],
  ['--override ottla.http.enable=false', /^first\r\n/],
])('without that flag, a terminal gets the address if there is one (%s)', async (flags, expected) => {
  const command = `"${node}" "${ottlaMainPath()}" run --no-project ${flags} -- echo first`;
  expect((await run('script', ['-qec', command, '/dev/null'])).stdout).toMatch(expected);
});

test('without that flag, a pipe does not get the address', async () => {
  expect((await project()('--', node, '-e', '')).stderr).not.toContain('console at');
});

/** Like a browser, this opens a spare connection and, with TLS, first rejects the certificate. */
const BROWSER = `
  const url = new URL(JSON.parse(process.env.OTTLA_BROKER_INFO).httpUrl);
  const get = (options) => new Promise((resolve) =>
    require(url.protocol.slice(0, -1)).get(url, options, (response) => resolve(response.resume())).on('error', resolve));
  const headers = { 'user-agent': 'Mozilla/5.0', accept: 'text/html' };
  require('net').connect(url.port, url.hostname).unref();
  const visit = get({ headers }).then(() => get({ headers, rejectUnauthorized: false }));`;

test.each([[[]], [['--tls']], [['--brokers', '3']]])('with %j, the console is no client', async (flags) => {
  const ottla = project();
  const stderrAfter = async (action: string) =>
    (await ottla(...flags, '--', node, '-e', `${BROWSER} visit.then(() => ${action})`)).stderr;
  expect(await stderrAfter('null')).toContain(UNUSED);
  expect(await stderrAfter('get({ rejectUnauthorized: false })')).not.toContain(UNUSED);
  const topics = JSON.stringify([ottlaMainPath(), 'topics']);
  expect(await stderrAfter(`require('child_process').execFileSync(process.execPath, ${topics})`)).not.toContain(UNUSED);
});

test('a client without TLS counts, also beside the console', async () => {
  const client = `require('net').connect(url.port, url.hostname).on('error', () => {}).resume().write(Buffer.alloc(64))`;
  const { stderr } = await project()('--tls', '--', node, '-e', `${BROWSER} visit.then(() => ${client})`);
  expect(stderr).not.toContain(UNUSED);
});

test("says nothing about a file's only listener if --port serves it", async () => {
  const port = String(await freePort());
  const ottla = project({ 'ottla.yaml': `config: { listeners: "PLAINTEXT://localhost:${port}" }` });
  expect(await ottla('--port', port, '--', node, ottlaMainPath(), 'topics')).toMatchObject({
    exitCode: 0,
    stderr: expect.not.stringContaining('listeners'),
  });
});

test("names the flag that restores the file's listeners, and blames none of their settings", async () => {
  const { keyPem, certificatePem } = await newCertificates();
  const port = await freePort();
  const listeners = `PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:${port}`;
  const config = {
    listeners,
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.location': 'store.pem',
    'sasl.enabled.mechanisms': 'PLAIN',
    'listener.name.sasl_ssl.plain.sasl.jaas.config':
      'org.apache.kafka.common.security.plain.PlainLoginModule required user_alice="secret";',
  };
  const ottla = project({ 'ottla.yaml': JSON.stringify({ config }), 'store.pem': keyPem + certificatePem });
  const command = ['--', node, '-e', `require('net').connect(${port}, '127.0.0.1').unref()`];

  const { exitCode, stderr } = await ottla(...command);
  expect(exitCode).toBe(1);
  expect(stderr.split('\n')[1]).toMatch(new RegExp(`listeners of ottla.yaml.*--override "?listeners=${listeners}`));
  expect(stderr).not.toMatch(/WARN|--port/);

  const restored = await ottla('--override', `listeners=${listeners}`, ...command);
  expect(restored).toMatchObject({ exitCode: 0, stderr: expect.not.stringContaining('--override') });
});

test('the report has the line about shortcuts, also after a problem of another test', async () => {
  const script = `const { Kafka } = require(${JSON.stringify(join(repositoryPath, 'node_modules/kafkajs'))});
    const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(','), logLevel: 0 });
    (async () => {
      const producer = kafka.producer();
      await producer.connect();
      await producer.send({ topic: 'keyed', messages: [{ value: 'no key' }] }).catch(() => {});
      await kafka.consumer({ groupId: 'g' }).subscribe({ topic: 'missing' });
      process.exit(1);
    })();`;
  const { stderr } = await project()('--topic', 'keyed:1:1:cleanup.policy=compact', '--', node, '-e', script);
  expect(stderr).toMatch(/Problem: .*no key.*Topic "missing" was auto-created[^\n]*OTTLA_SHORTCUTS=minimal\.\n/s);
});
