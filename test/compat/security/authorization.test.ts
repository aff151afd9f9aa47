// Sends the same requests, as users with different ACLs, to Ottla and to Apache Kafka with SASL PLAIN and StandardAuthorizer. Every
// response must be the same, field by field, unless authorization/deviations.ts lists the difference.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { REFERENCE_RELEASE, selfTest, startApacheKafka, startTested } from '../../support/clusters/brokers.ts';
import { repositoryPath } from '../../support/processes.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { compareTranscripts } from '../differential/compare.ts';
import { isListed } from '../differential/deviations.ts';
import { prepareReference, REFERENCE_VERSION, transcriptsOf } from '../differential/reference.ts';
import { deviations } from './authorization/deviations.ts';
import { ADMIN, settingsFor } from './authorization/fixture.ts';
import { hostRangeScripts } from './authorization/host-ranges.ts';
import { mixedScripts } from './authorization/mixed.ts';
import { userScripts } from './authorization/users.ts';

const scripts = [...userScripts, ...mixedScripts, ...hostRangeScripts];
const properties = settingsFor(scripts);
const kafka = await prepareReference({
  name: 'authorization',
  testFile: 'test/compat/security/authorization.test.ts',
  kafkaVersion: REFERENCE_VERSION,
  scripts,
  properties,
  user: ADMIN,
  start: startApacheKafka,
});

describe.skipIf(kafka.kind === 'missing')(suiteTitle('Authorization on both brokers', kafka), () => {
  test('every user gets the same responses, apart from the listed deviations', { timeout: 900_000 }, async () => {
    const runs = [
      transcriptsOf(startTested({ properties, releaseVersion: REFERENCE_RELEASE }), scripts, { user: ADMIN }),
      toolsOf(kafka)(),
    ] as const;
    // If one run fails, the other must still remove its broker.
    await Promise.allSettled(runs);
    const [ottla, apache] = await Promise.all(runs);
    const differences = scripts.flatMap(({ name }) => compareTranscripts(name, apache.get(name)!, ottla.get(name)!));
    expect(differences.filter((difference) => !deviations.some((each) => isListed(each, difference)))).toEqual([]);
    if (selfTest) return;
    expect(deviations.filter((each) => !differences.some((difference) => isListed(each, difference)))).toEqual([]);
  });

  test('each listed deviation is documented', () => {
    const documented = readFileSync(join(repositoryPath, 'docs', 'reference/deviations.md'), 'utf8');
    expect(deviations.map((each) => each.documented).filter((text) => !documented.includes(text))).toEqual([]);
  });
});
