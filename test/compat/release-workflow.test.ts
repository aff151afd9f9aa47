// The order of the release workflow's jobs, and its calls to mocks of Maven Central and npm on loopback.
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { writeTree } from '../../scripts/packaging/file-tree.ts';
import { repositoryPath, run, runOrThrow, temporaryFolder } from '../support/processes.ts';

const { jobs } = parse(readFileSync(join(repositoryPath, '.github/workflows/release.yml'), 'utf8'));
const REVERSIBLE = ['version', 'test', 'validate-maven', 'build-images'];
const needsOf = (job: string): string[] => [jobs[job].needs ?? []].flat().flatMap((need) => [need, ...needsOf(need)]);

test.each(Object.keys(jobs).filter((job) => !REVERSIBLE.includes(job)))(
  '%s publishes only after every job that can be undone',
  (job) => expect(needsOf(job)).toEqual(expect.arrayContaining(REVERSIBLE)),
);

/** Each request for the status gets the next of `states`. `changes` are the requests that upload or publish. */
async function central(args: string[], states: string[], { token = 'name:secret', published = false } = {}) {
  const changes: string[] = [];
  const server = createServer(async (request, response) => {
    const body = await text(request);
    const call = `${request.method} ${request.url}`;
    if (request.headers.authorization !== `Bearer ${btoa('name:secret')}`) response.writeHead(401).end('Invalid token');
    else if (call === 'POST /status?id=d1') response.end(JSON.stringify({ deploymentState: states.shift() }));
    else if (call === 'GET /published?namespace=com.example&name=ottla&version=1.2.3')
      response.end(JSON.stringify({ published }));
    else {
      changes.push(call);
      response.end(body.includes('the jars') ? 'd1' : '');
    }
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { path: cwd, remove } = temporaryFolder('central');
  onTestFinished(() => {
    server.close();
    remove();
  });
  writeTree(cwd, [
    { path: 'ottla-release.json', content: Buffer.from('{"version":"1.2.3","mavenGroup":"com.example"}') },
    { path: 'maven/bundle.zip', content: Buffer.from('the jars') },
    { path: 'sleep', content: Buffer.from('#!/bin/sh\n'), isExecutable: true },
  ]);
  const env = {
    PATH: cwd + delimiter + process.env['PATH'],
    CENTRAL_API: `http://127.0.0.1:${server.address().port}`,
    MAVEN_CENTRAL_TOKEN: token,
  };
  return { ...(await run('bash', [join(repositoryPath, '.ci/central'), ...args], { cwd, env })), changes, states };
}

test('the validation uploads the bundle without publishing it', async () => {
  expect(await central(['validate', '.'], ['PENDING', 'VALIDATING', 'VALIDATED'])).toMatchObject({
    exitCode: 0,
    stdout: 'd1\n',
    changes: ['POST /upload?publishingType=USER_MANAGED'],
    states: [],
  });
});

test('a folder without ottla-release.json is refused', async () => {
  const result = await central(['validate', 'maven'], []);
  expect(result).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('ottla-release.json'), changes: [] });
});

test('a published version is not uploaded again', async () => {
  expect(await central(['validate', '.'], [], { published: true })).toMatchObject({
    exitCode: 0,
    stdout: '',
    changes: [],
  });
});

test.each([
  ['a rejected bundle', 'name:secret', 'FAILED'],
  ['a rejected token', 'name:wrong', 'Invalid token'],
  ['a missing token', '', 'Add this secret'],
])('%s fails the validation', async (_, token, message) => {
  const result = await central(['validate', '.'], ['VALIDATING', 'FAILED'], { token });
  expect(result).toMatchObject({ exitCode: 1, stdout: '', stderr: expect.stringContaining(message) });
});

test.each([
  [['VALIDATED', 'PUBLISHING', 'PUBLISHED'], 0, ['POST /deployment/d1']],
  [['VALIDATED', 'PUBLISHING', 'FAILED'], 1, ['POST /deployment/d1']],
  [['PUBLISHING', 'PUBLISHED'], 0, []],
])('a publication that goes through %j ends with exit code %i', async (states, exitCode, changes) => {
  expect(await central(['publish', 'd1'], states)).toMatchObject({ exitCode, changes, states: [] });
});

describe('the npm job', () => {
  const scripts: string[] = jobs.npm.steps.flatMap((step) => step.run ?? []);
  const manual = readFileSync(join(repositoryPath, 'RELEASING.md'), 'utf8');
  const REASON = 'OIDC token exchange error - package not found';
  const [ID_TOKEN, JOB_TOKEN, OWNER_TOKEN] = ['token-of-github', 'token-of-the-job', 'token-of-the-owner'];

  /** The mock is both GitHub's token service and a registry that has the placeholder. */
  async function registry({ trustsJob }: { trustsJob: boolean }) {
    const versions = { '0.0.0': { name: 'ottla', version: '0.0.0' } };
    const publishers: string[] = [];
    const server = createServer(async (request, response) => {
      const body = await text(request);
      const token = request.headers.authorization?.replace('Bearer ', '') ?? '';
      const respond = (status: number, value: object) => response.writeHead(status).end(JSON.stringify(value));
      if (request.url!.startsWith('/id-token')) respond(200, { value: ID_TOKEN });
      else if (request.url === '/-/npm/v1/oidc/token/exchange/package/ottla')
        respond(trustsJob ? 201 : 404, trustsJob ? { token: JOB_TOKEN } : { message: REASON });
      else if (request.method === 'GET') respond(200, { name: 'ottla', 'dist-tags': { latest: '0.0.0' }, versions });
      else {
        Object.assign(versions, JSON.parse(body).versions);
        publishers.push(token);
        respond(200, {});
      }
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { path: cwd, remove } = temporaryFolder('npm-job');
    onTestFinished(() => {
      server.close();
      remove();
    });
    const host = `127.0.0.1:${server.address().port}`;
    // Nothing else is inherited, so npm sees neither the machine's registry nor its logins.
    const env = {
      PATH: process.env['PATH'],
      HOME: cwd,
      npm_config_globalconfig: join(cwd, 'no-global-config'),
      npm_config_registry: `http://${host}/`,
      npm_config_update_notifier: 'false',
    };
    const ofGitHub = {
      GITHUB_ACTIONS: 'true',
      GITHUB_REF_NAME: 'v1.2.3',
      ACTIONS_ID_TOKEN_REQUEST_URL: `http://${host}/id-token`,
      ACTIONS_ID_TOKEN_REQUEST_TOKEN: 'token-of-the-runner',
    };
    const bash = (script: string, more = {}) =>
      run('bash', ['-eo', 'pipefail', '-c', script], { cwd, env: { ...env, ...more } });

    async function build(description: string): Promise<void> {
      const manifest = JSON.stringify({ name: 'ottla', version: '1.2.3', description });
      writeTree(cwd, [{ path: 'package/package.json', content: Buffer.from(manifest) }]);
      await runOrThrow('sh', ['-c', 'mkdir -p npm && tar czf npm/ottla-1.2.3.tgz package'], { cwd });
    }

    async function publishByHand(): Promise<void> {
      writeFileSync(join(cwd, '.npmrc'), `//${host}/:_authToken=${OWNER_TOKEN}`);
      const [command] = /^npm publish .*\.tgz.*/m.exec(manual)!;
      expect(await bash(command.replace('X.Y.Z', '1.2.3'))).toMatchObject({ exitCode: 0 });
      writeFileSync(join(cwd, '.npmrc'), '');
    }

    await build('tested');
    return { publishers, build, publishByHand, runJob: () => bash(scripts.at(-1)!, ofGitHub) };
  }

  test('publishes once as the trusted publisher, and prints no token', async () => {
    const { runJob, publishers } = await registry({ trustsJob: true });
    const { exitCode, stdout, stderr } = await runJob();
    expect(exitCode, stderr).toBe(0);
    expect(stdout + stderr).not.toContain('token-of-');
    expect(await runJob()).toMatchObject({ exitCode: 0 });
    expect(publishers).toEqual([JOB_TOKEN]);
  });

  test('shows why the token exchange was refused, and names the fallback', async () => {
    const { exitCode, stdout, stderr } = await (await registry({ trustsJob: false })).runJob();
    expect(exitCode).toBe(1);
    expect(stderr).toContain(REASON);
    expect(stdout + stderr).not.toContain('token-of-');
    expect(manual).toContain(`## ${/See "(.*)" in/.exec(stdout)?.[1]}\n`);
  });

  test('passes after a publication by hand, but only of the tested tarball', async () => {
    const { runJob, publishByHand, build, publishers } = await registry({ trustsJob: false });
    expect(await runJob()).toMatchObject({ exitCode: 1 });
    await publishByHand();
    expect(await runJob()).toMatchObject({ exitCode: 0 });
    await build('another');
    expect(await runJob()).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('from another build') });
    expect(publishers).toEqual([OWNER_TOKEN]);
  });
});
