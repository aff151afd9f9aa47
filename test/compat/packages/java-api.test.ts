// The generator adds to the Java package what the control API gains.
import { cpSync, readdirSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { javaFiles } from '../../../scripts/generate-packages/java/files.ts';
import { type Field, readApi, type Type } from '../../../scripts/generate-packages/model.ts';
import { openApiDocument } from '../../../src/toolkit/control-api/http/openapi.ts';
import { repositoryPath, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { downloadJars, firstMissing, JAVA_REQUIREMENTS, suiteTitle } from '../../support/toolchain.ts';

const QUICK = '-XX:TieredStopAtLevel=1';
const what = await firstMissing(JAVA_REQUIREMENTS);
const name = 'a new operation, type and option work without a hand edit';
const title = what === null ? name : suiteTitle(name, { kind: 'missing', what });

async function compile(cwd: string): Promise<void> {
  const sources = readdirSync(cwd, { recursive: true, encoding: 'utf8' }).filter((path) => path.endsWith('.java'));
  const libraries = await downloadJars('ottla-libraries', 'pom.xml', join(repositoryPath, 'packages/java/ottla'));
  const options = [`-J${QUICK}`, '-proc:none', '-encoding', 'UTF-8', '-Xdoclint:html,reference,syntax'];
  await runOrThrow('javac', [...options, '-cp', libraries, '-d', cwd, ...sources], { cwd });
}

test.skipIf(what !== null)(title, { timeout: 600_000 }, async () => {
  const { path: folder, remove } = temporaryFolder('java-api');
  onTestFinished(remove);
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
  await compile(folder);
  const requests: string[] = [];
  const server = createServer(async (request, response) => {
    requests.push(`${request.method} ${request.url} ${await text(request)}`.trim());
    response.end(request.url!.includes('widgets') ? '{"default":1.5,"sizes":[4]}' : '[]');
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  // The class path lacks JSpecify, which only compilers need.
  expect(await runOrThrow('java', [QUICK, '-cp', folder, 'dev.ottla.Main', url])).toContain(
    'Widget[defaultValue=1.5, sizes=[4]] 1.5 true',
  );
  expect(requests).toEqual([
    'POST /api/v1/topics/t/trim {"to":"latest","graceMs":1000}',
    'GET /api/v1/topics?graceMs=1000',
    'DELETE /api/v1/groups/g?graceMs=1000',
    'POST /api/v1/widgets/a%2Fb {"like":{"sizes":[3]},"count":2}',
    'POST /api/v1/widgets/c {"count":null}',
  ]);
});
