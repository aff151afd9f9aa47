/** Many clients print only the status 403, so the broker reports a refused Host header itself. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { silentLogger } from '../../../../src/base/logger.ts';
import { Broker } from '../../../../src/index.ts';
import { repositoryPath } from '../../../support/processes.ts';
import { call } from '../../schema-registry/host/registry-client.ts';

const SETTING = 'ottla.http.allowed.hosts';

async function start() {
  const warnings = [];
  const logger = { ...silentLogger, warn: (_, fields) => warnings.push(fields), child: () => logger };
  const broker = await Broker.start({ port: 0, ephemeral: true, registryPort: 0, logger });
  onTestFinished(() => broker.stop());
  const rejections = () => broker.events({ kind: 'request-rejected' });
  return { broker, url: `http://${broker.bootstrapServers}`, warnings, rejections };
}

test('each service on both ports reports the name and the setting', async () => {
  const { broker, url, rejections } = await start();
  const calls = [
    [url, 'GET /subjects', 'registry'],
    [url, 'GET /api/v1/topics', 'api'],
    [url, 'GET /oauth/jwks', 'tokens'],
    [broker.schemaRegistryUrl, 'GET /subjects', 'schema-registry'],
  ];
  for (const [target, route, name] of calls) {
    expect((await call(target, route, { headers: { host: `${name}:8081` } })).status).toBe(403);
  }

  expect(await rejections()).toMatchObject(
    calls.map(([, , host]) => ({
      setting: SETTING,
      details: { host },
      message: expect.stringMatching(new RegExp(`"${host}".*${SETTING}`)),
    })),
  );
  const { text } = await broker.explain();
  for (const [, , host] of calls) expect(text).toContain(`"${host}"`);
});

test('repeats are counted and logged once, and other refusals are not reported', async () => {
  const { url, warnings, rejections } = await start();
  for (const port of [1, 2, 3]) await call(url, 'GET /subjects', { headers: { host: `Registry:${port}` } });
  expect((await call(url, 'GET /subjects', { headers: { origin: 'http://other.test' } })).status).toBe(403);

  expect(await rejections()).toMatchObject([{ count: 3 }]);
  expect(warnings.filter((fields) => fields?.event === 'request-rejected')).toMatchObject([
    { host: 'registry', setting: SETTING },
  ]);
});

test('a long name with control characters stays text, and leaves room for the setting', async () => {
  const { url, rejections } = await start();
  await call(url, 'GET /subjects', { headers: { host: `a\u009b2j${'x'.repeat(30_000)}` } });
  const [{ message }] = await rejections();
  expect(message).toContain(SETTING);
  expect(message).not.toContain('\u009b');
});

test('the report of ottla run has it once, and one line for many later warnings', () => {
  const program = `
    const url = 'http://' + process.env.OTTLA_BOOTSTRAP;
    const headers = { host: 'schema-registry:8081' };
    require('node:http').get(url + '/subjects', { headers }, async () => {
      for (let i = 0; i < 25; i++) {
        const schema = 'syntax = "proto3"; message A { int32 a_b = 1; int32 aB = 2; }';
        const body = JSON.stringify({ schemaType: 'PROTOBUF', schema });
        await fetch(url + '/subjects/s' + i + '/versions', { method: 'POST', headers: { 'content-type': 'application/json' }, body });
      }
      process.exit(1);
    });`;
  const main = join(repositoryPath, 'dist', 'bundle', 'main.cjs');
  const { stderr } = spawnSync(process.execPath, [main, 'run', '--', process.execPath, '-e', program], {
    encoding: 'utf8',
  });
  expect(stderr.match(/.* (request-rejected|schema-warning): .*/g)).toEqual([
    expect.stringMatching(/request-rejected: .*"schema-registry".*ottla\.http\.allowed\.hosts/),
    expect.stringMatching(/schema-warning: .*s24.*24 more like it/),
  ]);
});
