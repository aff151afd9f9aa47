import { expect, test } from 'vitest';
import { readApi } from '../../scripts/generate-packages/model.ts';
import { pythonFiles } from '../../scripts/generate-packages/python.ts';
import { referenceFiles } from '../../scripts/generate-packages/reference.ts';
import { openApiDocument } from '../../src/toolkit/control-api/http/openapi.ts';

test('a new operation, type and field reach Python and the reference page', () => {
  const document = structuredClone(openApiDocument());
  const json = (schema) => ({ content: { 'application/json': { schema } } });
  const { schemas } = document.components;
  schemas.Snapshot.properties = { label: { type: 'string' }, ...schemas.Snapshot.properties };
  schemas.Roll = { properties: { baseOffset: { type: 'integer', description: 'It may be null.' } } };
  document.paths['/api/v1/topics/{topic}/roll'] = {
    post: {
      operationId: 'rollTopic',
      summary: 'Roll the segments',
      parameters: [{ name: 'topic', in: 'path', required: true, schema: { type: 'string' } }],
      requestBody: json({ properties: { minAgeMs: { type: 'integer' } } }),
      responses: { 200: json({ type: 'array', items: { $ref: '#/components/schemas/Roll' } }) },
    },
  };
  const api = readApi(document);
  const files = pythonFiles(api);
  const text = Object.values({ ...files, ...referenceFiles(api, files) }).join('\n');
  const expected = [
    '"rollTopic": ("POST", "/topics/{topic}/roll")',
    'def roll_topic(self, topic: str, *, min_age: Duration | None = None) -> list[models.Roll]:',
    'min_age_ms=duration_ms("min_age", min_age)',
    'roll_topic = awaitable(PlainApi.roll_topic)',
    'class Roll:\n    base_offset: int | None = dataclasses.field(default=None, kw_only=True)\n    """It may be None."""',
    'label: str | None = dataclasses.field(default=None, kw_only=True)',
    'Python `roll_topic`',
  ];
  expect(expected.filter((part) => !text.includes(part))).toEqual([]);
});
