// Checks that the scripts cover every version of every API that Ottla advertises.

import { expect, test } from 'vitest';
import { everyApi } from '../../../scripts/generate-api-table.ts';
import { scripts } from './scripts/index.ts';

/** Apache Kafka advertises these APIs only with a telemetry receiver plugin, and ships without one. */
const withoutReference = new Set(['GetTelemetrySubscriptions', 'PushTelemetry']);

test('every advertised API version is compared in some script', () => {
  const asked = new Set<string>();
  for (const { steps } of scripts) {
    for (const step of steps) {
      if ('api' in step && step.setup === undefined) asked.add(`${step.api} v${step.version}`);
    }
  }
  const compared = everyApi().filter(({ name }) => !withoutReference.has(name));
  const missing = compared.flatMap(({ name, advertised: { min, max } }) =>
    Array.from({ length: max - min + 1 }, (_, i) => `${name} v${min + i}`).filter((pair) => !asked.has(pair)),
  );
  expect(missing).toEqual([]);
});
