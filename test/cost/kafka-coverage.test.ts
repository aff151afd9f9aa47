import { expect, test } from 'vitest';
import { apiInputs } from '../../bench/cost/kafka/api-inputs.ts';
import { pathsOf } from '../../bench/cost/kafka/generated-body.ts';
import { kafkaRows } from '../../bench/cost/kafka-rows.ts';
import { versionsOf } from '../support/clients/raw-client.ts';
import { oldVersionsOf } from '../support/old-versions.ts';
import { allSchemas } from '../support/schemas.ts';

const requests = [...(await allSchemas()).values()]
  .filter(({ kind }) => kind === 'request')
  .map((schema) => ({ api: schema.name.replace(/Request$/, ''), schema }));

test('every Kafka API is in the cost table', () => {
  expect(Object.keys(apiInputs).sort()).toEqual(requests.map(({ api }) => api).sort());
});

test('every array in the newest and the removed versions of a request has a row', () => {
  const shapes = new Set(kafkaRows.map(({ entry, shape }) => `${entry} ${shape}`));
  const expected = requests.flatMap(({ api, schema }) =>
    [...oldVersionsOf(api), versionsOf(api).at(-1)!].flatMap((version) => {
      const arrays = pathsOf(schema.fields, version).filter(({ field }) => field.type.kind === 'array');
      return arrays.map(({ path }) => `${api} v${version} ${path}, unknown`);
    }),
  );
  expect(expected.length).toBeGreaterThan(100);
  expect(expected.filter((shape) => !shapes.has(shape))).toEqual([]);
});
