// Checks that the scripts cover every version of every API that Ottla advertises.

import { expect, test } from 'vitest';
import { everyApi } from '../../../scripts/generate-api-table.ts';
import { releaseTable } from '../../../src/releases/emulation/tables/release-table.ts';
import { versionsOf } from '../../support/clients/raw-client.ts';
import { isOldStep } from './releases/adapt.ts';
import { scriptsOfOldVersions } from './releases/scripts.ts';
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

test('every version that Kafka 3.9 has and 4.0 removed is compared in some script', () => {
  const steps = scriptsOfOldVersions().flatMap((script) => script.steps);
  const asked = new Set(
    steps.flatMap((step) => ('api' in step && !step.setup ? `${step.api} v${step.version}` : [])).filter(isOldStep),
  );
  // The releases' own tables are the reference. Kafka 4.0 still advertises Produce v0 to v2, so the schemas give the new minimum.
  const removed = [...releaseTable('3.9').apis].flatMap(([apiKey, { min }]) => {
    const { name } = releaseTable('4.4').apis.get(apiKey)!;
    return Array.from({ length: versionsOf(name)[0]! - min }, (_, i) => `${name} v${min + i}`);
  });
  expect([...asked].sort()).toEqual(removed.sort());
});
