// The order of the release workflow's jobs, and its calls to a mock of Maven Central on loopback.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { writeTree } from '../../scripts/packaging/file-tree.ts';
import { repositoryPath, run, temporaryFolder } from '../support/processes.ts';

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
