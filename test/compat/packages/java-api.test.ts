// The Java API can grow: it stays compatible with a release, and the generator adds what the control API gains.
import { cpSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { javaFiles } from '../../../scripts/generate-packages/java/files.ts';
import { type Field, readApi, type Type } from '../../../scripts/generate-packages/model.ts';
import { openApiDocument } from '../../../src/toolkit/control-api/http/openapi.ts';
import { thirdPartyJars } from '../../release/package-names.ts';
import { repositoryPath, run, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { downloadJars, firstMissing, JAVA_REQUIREMENTS, suiteTitle } from '../../support/toolchain.ts';

const RELEASE = '95cfd12';
const QUICK = '-XX:TieredStopAtLevel=1';
/** japicmp takes an annotation's new attribute for an abstract method. These have defaults, so released uses still compile. */
const NEW_ATTRIBUTES = [
  'dev.ottla.junit.OttlaTest#project()',
  'dev.ottla.junit.OttlaTest#awsIam()',
  'dev.ottla.junit.OttlaTest#oidc()',
  'dev.ottla.junit.OttlaTest#shortcuts()',
  ...`project zeroBasedIds reset resetSchemas keepTopics emulate releaseVersion host dataDir from tls users
    kerberos acl schemaRegistry schemaDir schemaExport registryPort metricsPort logLevel startTimeout customizers
    awsIam oidc shortcuts`
    .split(/\s+/)
    .map((name) => `dev.ottla.spring.EmbeddedOttla#${name}()`),
];
const noJava = await firstMissing(JAVA_REQUIREMENTS);
const noRelease = (await run('git', ['cat-file', '-e', RELEASE])).exitCode === 0 ? null : `commit ${RELEASE}`;

function testUnless(what: string | null, title: string, body: (folder: string) => Promise<void>): void {
  test.skipIf(what !== null)(
    what === null ? title : suiteTitle(title, { kind: 'missing', what }),
    { timeout: 600_000 },
    () => {
      const { path, remove } = temporaryFolder('java-api');
      onTestFinished(remove);
      return body(path);
    },
  );
}

async function compile(checkout: string, classes: string, ...options: string[]): Promise<void> {
  const cwd = join(checkout, 'packages/java');
  // The release has no ottla-testcontainers to compare with.
  const sources = readdirSync(cwd, { recursive: true, encoding: 'utf8' }).filter((path) =>
    /^(?!ottla-testcontainers).*src.main.*\.java$/.test(path),
  );
  await runOrThrow('javac', [`-J${QUICK}`, '-proc:none', '-encoding', 'UTF-8', '-d', classes, ...options, ...sources], {
    cwd,
  });
}

testUnless(noJava ?? noRelease, `japicmp finds no incompatibility with ${RELEASE}`, async (cwd) => {
  await runOrThrow('git', ['archive', '-o', join(cwd, 'old.tar'), RELEASE, 'packages/java']);
  await runOrThrow('tar', ['xf', 'old.tar'], { cwd });
  const libraries = await thirdPartyJars(join(repositoryPath, 'packages/java/ottla-spring/pom.xml'));
  const args = ['--only-modified', '--error-on-binary-incompatibility', '--error-on-source-incompatibility'];
  args.push('--exclude', NEW_ATTRIBUTES.join(';'));
  for (const [side, checkout] of Object.entries({ old: cwd, new: repositoryPath })) {
    await compile(checkout, join(cwd, side), '-cp', libraries);
    await runOrThrow('jar', ['cf', `${side}.jar`, '-C', side, '.'], { cwd });
    args.push(`--${side}`, `${side}.jar`, `--${side}-classpath`, libraries);
  }
  const japicmp = await downloadJars('japicmp', 'pom.xml', join(import.meta.dirname, 'java-api'));
  const printed = await runOrThrow('java', [QUICK, '-cp', japicmp, 'japicmp.JApiCmp', ...args], { cwd });
  expect(printed).toMatch(/NEW CLASS: .* dev\.ottla\.CopyReport/);
});

testUnless(noJava, 'a new operation, type and option work without a hand edit', async (folder) => {
  const field = (name: string, type: Type, required = false): Field => ({
    name,
    type,
    required,
    description: 'A <b> */.',
  });
  const api = readApi(openApiDocument());
  const widget: Type = { kind: 'object', name: 'Widget' };
  const fields = [
    field('default', { kind: 'number' }, true),
    field('sizes', { kind: 'list', of: { kind: 'integer' } }),
  ];
  const operations = api.operations.map((operation) =>
    ['trimTopic', 'listTopics', 'deleteGroup'].includes(operation.name)
      ? {
          ...operation,
          inputs: [
            ...operation.inputs,
            {
              ...field('graceMs', { kind: 'integer' }),
              in: operation.inputs.at(-1)!.in === 'body' ? ('body' as const) : ('query' as const),
            },
          ],
        }
      : operation,
  );
  operations.push({
    ...operations[0]!,
    name: 'addWidget',
    method: 'POST',
    path: '/widgets/{id}',
    inputs: [
      { ...field('id', { kind: 'string' }, true), in: 'path' },
      { ...field('count', { kind: 'integer', nullable: true }, true), in: 'body' },
      { ...field('like', widget), in: 'body' },
    ],
    output: widget,
  });
  const types = new Map(api.types).set('Widget', { name: 'Widget', description: '', fields });
  const main = 'packages/java/ottla/src/main';
  cpSync(join(repositoryPath, main), join(folder, main), { recursive: true });
  for (const [path, source] of Object.entries(javaFiles({ ...api, operations, types })))
    writeFileSync(join(folder, path), source);
  writeFileSync(
    join(folder, main, 'Main.java'),
    `package dev.ottla;
    class Main {
      public static void main(String[] args) {
        var api = new ControlApi(new ControlConnection(args[0], "", null));
        var second = java.time.Duration.ofSeconds(1);
        api.trimTopic("t", Trim.toLatest().grace(second));
        api.listTopics(new ListTopicsOptions().grace(second));
        api.deleteGroup("g", new DeleteGroupOptions().grace(second));
        Widget widget = api.addWidget("a/b", 2L, new AddWidgetOptions().like(new WidgetInput().sizes(3L)));
        System.out.println(widget + " " + widget.defaultValue() + " " + widget.equals(api.addWidget("c", null)));
      }
    }`,
  );
  await compile(folder, folder, '-Xdoclint:html,reference,syntax');
  const requests: string[] = [];
  const server = createServer(async (request, response) => {
    requests.push(`${request.method} ${request.url} ${await text(request)}`.trim());
    response.end(request.url!.includes('widgets') ? '{"default":1.5,"sizes":[4]}' : '[]');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  expect(await runOrThrow('java', [QUICK, '-cp', folder, 'dev.ottla.Main', url])).toContain(
    'Widget{default=1.5, sizes=[4]} 1.5 true',
  );
  expect(requests).toEqual([
    'POST /api/v1/topics/t/trim {"to":"latest","graceMs":1000}',
    'GET /api/v1/topics?graceMs=1000',
    'DELETE /api/v1/groups/g?graceMs=1000',
    'POST /api/v1/widgets/a%2Fb {"like":{"sizes":[3]},"count":2}',
    'POST /api/v1/widgets/c {"count":null}',
  ]);
});
