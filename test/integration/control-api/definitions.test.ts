import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { openApiDocument } from '../../../src/toolkit/control-api/http/openapi.ts';

it('the generated methods and response schemas are up to date', () => {
  expect(() => execFileSync(process.execPath, ['scripts/generate-operations.ts', '--check'])).not.toThrow();
});

it('the OpenAPI description has the permissions, commands, warnings and a description of every type', () => {
  const { paths, components } = openApiDocument();
  expect(paths['/api/v1/topics/{topic}/trim'].post).toMatchObject({
    'x-permissions': [{ operation: 'DELETE', resourceType: 'TOPIC' }],
    'x-command': 'ottla topics trim',
  });
  expect(paths['/api/v1/topics/{topic}/records'].get.responses[200].headers).toHaveProperty('Ottla-Warning');
  expect(Object.keys(components.schemas).filter((name) => !components.schemas[name].description)).toEqual([]);
});
