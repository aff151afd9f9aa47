// Compares an emulation with the release that it emulates.

import { startOttla } from '../../support/clusters/brokers.ts';
import { deviations } from '../differential/deviations.ts';
import { oldVersionDeviations, releaseDeviations } from '../differential/releases/deviations.ts';
import { properties, referenceOf } from '../differential/releases/scripts.ts';
import { describeDifferential } from '../differential/suite.ts';

for (const release of ['2.8', '3.9'] as const) {
  await describeDifferential({
    title: `Requests to Apache Kafka ${release} and its emulation`,
    reference: referenceOf(release),
    deviations: releaseDeviations[release],
    inherited: [...deviations, ...oldVersionDeviations],
    pages: ['guides/emulation.md'],
    startOttla: () => startOttla({ properties: { ...properties, 'ottla.emulate.release': release } }),
  });
}
