// The Go module's API: it stays compatible with the release, and it grows with the control API.
import { cpSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { goFiles } from '../../../scripts/generate-packages/go.ts';
import { readApi } from '../../../scripts/generate-packages/model.ts';
import { openApiDocument } from '../../../src/toolkit/control-api/http/openapi.ts';
import { repositoryPath, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { firstMissing, suiteTitle } from '../../support/toolchain.ts';

const RELEASE = '95cfd12';
const TIMEOUT_MS = 400_000;
const what = await firstMissing([
  { what: 'go', command: 'go', args: ['version'] },
  { what: `commit ${RELEASE}`, command: 'git', args: ['cat-file', '-e', RELEASE] },
]);
const title = suiteTitle('the Go API', what === null ? { kind: 'ready', tools: null } : { kind: 'missing', what });

const run = (root: string, command: string, ...args: string[]) =>
  runOrThrow(command, args, { cwd: join(root, 'packages/go'), timeoutMs: TIMEOUT_MS });

function emptyRoot(): string {
  const folder = temporaryFolder('go-api');
  onTestFinished(() => folder.remove());
  mkdirSync(join(folder.path, 'packages'));
  return folder.path;
}

async function apidiff(before: string, after: string): Promise<string> {
  const cwd = join(import.meta.dirname, 'apidiff');
  const tool = (await runOrThrow('go', ['tool', '-n', 'apidiff'], { cwd, timeoutMs: TIMEOUT_MS })).trim();
  const exported = join(emptyRoot(), 'api');
  await run(before, tool, '-w', exported, './ottlatest');
  return run(after, tool, exported, './ottlatest');
}

describe.skipIf(what !== null)(title, { timeout: TIMEOUT_MS }, () => {
  test(`is compatible with release ${RELEASE}`, async () => {
    const root = emptyRoot();
    await runOrThrow('git', ['archive', '-o', join(root, 'go.tar'), RELEASE, 'packages/go']);
    await runOrThrow('tar', ['-xf', 'go.tar'], { cwd: root });
    expect(await apidiff(root, repositoryPath)).not.toContain('Incompatible');
  });

  test('gains new operations, types and fields without a change by hand', async () => {
    const document = JSON.parse(JSON.stringify(openApiDocument()));
    const [integer, string] = [{ type: 'integer' }, { type: 'string' }];
    const object = (properties: object, ...required: string[]) => ({ type: 'object', properties, required });
    const json = (schema: object) => ({ content: { 'application/json': { schema } } });
    document.components.schemas.TopicSummary.properties.ownerId = string;
    document.paths['/api/v1/topics/{topic}'].delete.parameters.push({
      name: 'force',
      in: 'query',
      schema: { type: 'boolean' },
    });
    document.paths['/api/v1/topics/{topic}/seal'] = {
      post: {
        operationId: 'sealTopic',
        summary: 'Seal a topic',
        parameters: [{ name: 'topic', in: 'path', required: true, schema: string }],
        requestBody: json(object({ type: string, timeoutMs: integer, limit: object({ ageMs: integer }) }, 'type')),
        responses: {
          200: json(object({ sealTime: integer, parts: { type: 'array', items: object({ id: string }) } })),
        },
      },
    };
    const root = emptyRoot();
    cpSync(join(repositoryPath, 'packages/go'), join(root, 'packages/go'), { recursive: true });
    for (const [path, text] of Object.entries(goFiles(readApi(document)))) writeFileSync(join(root, path), text);

    expect(await run(root, 'gofmt', '-d', '.')).toBe('');
    const changes = await apidiff(repositoryPath, root);
    expect(changes).not.toContain('Incompatible');
    const added = ['(*Broker).SealTopic', '(*Kafka).SealTopicWith', '(*Kafka).DeleteTopicWith', 'TopicSummary.OwnerID'];
    for (const name of added) expect(changes).toContain(`- ${name}: added`);
  });
});
