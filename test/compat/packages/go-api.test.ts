// The generator adds to the Go module what the control API gains.
import { cpSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { goFiles } from '../../../scripts/generate-packages/go.ts';
import { readApi } from '../../../scripts/generate-packages/model.ts';
import { openApiDocument } from '../../../src/toolkit/control-api/http/openapi.ts';
import { repositoryPath, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { firstMissing, suiteTitle } from '../../support/toolchain.ts';

const TIMEOUT_MS = 400_000;
const what = await firstMissing([{ what: 'go', command: 'go', args: ['version'] }]);
const title = suiteTitle('the Go API', what === null ? { kind: 'ready', tools: null } : { kind: 'missing', what });

const run = (root: string, command: string, ...args: string[]) =>
  runOrThrow(command, args, { cwd: join(root, 'packages/go'), timeoutMs: TIMEOUT_MS });

describe.skipIf(what !== null)(title, { timeout: TIMEOUT_MS }, () => {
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
    const { path: root, remove } = temporaryFolder('go-api');
    onTestFinished(remove);
    cpSync(join(repositoryPath, 'packages/go'), join(root, 'packages/go'), { recursive: true });
    for (const [path, text] of Object.entries(goFiles(readApi(document)))) writeFileSync(join(root, path), text);

    expect(await run(root, 'gofmt', '-d', '.')).toBe('');
    const uses = `package ottlatest
      func _(k *Kafka) (string, int64) {
        k.DeleteTopic("t", DeleteTopicOptions{Force: new(true)})
        sealed := k.SealTopic("t", "hard", SealTopicOptions{Limit: &SealTopicLimit{}})
        return TopicSummary{}.OwnerID + sealed.Parts[0].ID, sealed.SealTime.Unix()
      }`;
    writeFileSync(join(root, 'packages/go/ottlatest/uses.go'), uses);
    await run(root, 'go', 'build', './...');
  });
});
