// Sends the same requests, as users with different ACLs, to Ottla and to Apache Kafka with SASL PLAIN and StandardAuthorizer. Every
// response must be the same, field by field, unless authorization/deviations.ts lists the difference.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  REFERENCE_RELEASE,
  type RunningBroker,
  selfTest,
  startApacheKafka,
  startTested,
} from '../../support/clusters/brokers.ts';
import { repositoryPath } from '../../support/processes.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { compareTranscripts } from '../differential/compare.ts';
import { isListed } from '../differential/deviations.ts';
import { runAll, type Transcripts } from '../differential/run-all.ts';
import { deviations } from './authorization/deviations.ts';
import { ADMIN, settingsFor } from './authorization/fixture.ts';
import { hostRangeScripts } from './authorization/host-ranges.ts';
import { mixedScripts } from './authorization/mixed.ts';
import { userScripts } from './authorization/users.ts';

const toolchain = await prepareJava();
const scripts = [...userScripts, ...mixedScripts, ...hostRangeScripts];
const properties = settingsFor(scripts);

async function transcriptsOf(starting: Promise<RunningBroker>): Promise<Transcripts> {
  const broker = await starting;
  try {
    return await runAll(scripts, broker, ADMIN);
  } finally {
    await broker.remove();
  }
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('Authorization on both brokers', toolchain), () => {
  test('every user gets the same responses, apart from the listed deviations', { timeout: 900_000 }, async () => {
    const runs = [
      transcriptsOf(startTested({ properties, releaseVersion: REFERENCE_RELEASE })),
      transcriptsOf(startApacheKafka(toolsOf(toolchain), { properties })),
    ] as const;
    // If one run fails, the other must still remove its broker.
    await Promise.allSettled(runs);
    const [ottla, apache] = await Promise.all(runs);
    const unfinished = [...apache.values(), ...ottla.values()].flat().filter(({ api }) => api === '');
    expect(unfinished).toEqual([]);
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
