// Compares the request versions that Kafka 4.0 removed with Apache Kafka 3.9, without an emulation.

import { startOttla } from '../../support/clusters/brokers.ts';
import { deviations } from '../differential/deviations.ts';
import { isOldStep } from '../differential/releases/adapt.ts';
import { oldVersionDeviations } from '../differential/releases/deviations.ts';
import { properties, referenceOf, scriptsOfOldVersions } from '../differential/releases/scripts.ts';
import { describeDifferential } from '../differential/suite.ts';

await describeDifferential({
  title: 'Old request versions to Ottla and Apache Kafka 3.9',
  reference: referenceOf('3.9'),
  scripts: scriptsOfOldVersions(),
  isCompared: isOldStep,
  deviations: oldVersionDeviations,
  inherited: deviations,
  pages: ['guides/emulation.md'],
  startOttla: () => startOttla({ properties: { ...properties, 'ottla.old.clients.enable': 'true' } }),
});
