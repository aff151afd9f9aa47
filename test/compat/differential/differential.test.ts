// Sends the same requests to Ottla and to Apache Kafka 4.4.0, both started with the same settings. The responses must be equal field by
// field, unless the difference is listed in deviations.ts. OTTLA_DIFFERENTIAL_DUMP=<folder> writes all transcripts to that folder.
// OTTLA_DIFFERENTIAL_ONLY=<text> runs only the scripts whose name contains the text.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  REFERENCE_RELEASE,
  type RunningBroker,
  selfTest,
  startApacheKafka,
  startTested,
} from '../../support/clusters/brokers.ts';
import { repositoryPath } from '../../support/processes.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { compareTranscripts, type Difference } from './compare.ts';
import { type Deviation, deviations, isListed } from './deviations.ts';
import { runAll, type Transcripts } from './run-all.ts';
import { scripts as allScripts } from './scripts/index.ts';

const toolchain = await prepareJava();
/** Sessions expire only when a script waits for it, and assignments are immediate, so no result depends on the speed of the steps. */
const properties = {
  // The fake brokers that scripts register send no periodic heartbeats or fetches.
  'broker.session.timeout.ms': '600000',
  'replica.lag.time.max.ms': '600000',
  // On a busy machine, a periodic election could come before the one that a script requests.
  'auto.leader.rebalance.enable': 'false',
  'group.min.session.timeout.ms': '100',
  'group.consumer.max.session.timeout.ms': '600000',
  'group.consumer.session.timeout.ms': '600000',
  'group.consumer.assignment.interval.ms': '0',
  'log.dirs': '<data>,<data>-second',
  // Retention is checked constantly. The scripts' records are years old, so they are kept unless the topic sets its own retention.
  'log.retention.ms': '-1',
  'log.retention.check.interval.ms': '50',
  'log.initial.task.delay.ms': '50',
  'log.cleaner.backoff.ms': '50',
};
const SHOWN_VALUE_LENGTH = 300;
const only = process.env['OTTLA_DIFFERENTIAL_ONLY'];
const scripts = allScripts.filter(({ name }) => only === undefined || name.includes(only));

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('Requests to both brokers', toolchain), () => {
  let brokers: { readonly ottla: RunningBroker; readonly apache: RunningBroker } | null = null;
  const started: RunningBroker[] = [];
  const unlisted: Difference[] = [];
  const used = new Set<Deviation>();

  beforeAll(async () => {
    const java = toolsOf(toolchain);
    const kept = async (starting: Promise<RunningBroker>): Promise<RunningBroker> => {
      const broker = await starting;
      started.push(broker);
      return broker;
    };
    const ottla = await kept(startTested({ properties, releaseVersion: REFERENCE_RELEASE }));
    brokers = { ottla, apache: await kept(startApacheKafka(java, { properties })) };
  });

  afterAll(async () => {
    await Promise.all(started.map((broker) => broker.remove()));
  });

  test('get the same responses, except for the listed deviations', { timeout: 900_000 }, async () => {
    if (brokers === null) throw new Error('the brokers did not start');
    const [apache, ottla] = await Promise.all([runAll(scripts, brokers.apache), runAll(scripts, brokers.ottla)]);
    dump({ apache, ottla });
    let requests = 0;
    const unequal = new Set<string>();
    for (const { name } of scripts) {
      const expected = apache.get(name) ?? [];
      requests += expected.length;
      for (const difference of compareTranscripts(name, expected, ottla.get(name) ?? [])) {
        unequal.add(`${name} ${difference.step}`);
        const deviation = deviations.find((each) => isListed(each, difference));
        if (deviation === undefined) unlisted.push(difference);
        else used.add(deviation);
      }
    }
    console.log(
      `${requests} requests: ${requests - unequal.size} answered equally, ${unequal.size} not; ` +
        `${used.size} deviations listed and met, ${unlisted.length} differences not listed`,
    );
    expect(brokenScripts(apache), 'scripts that Apache Kafka could not be led through').toEqual([]);
    expect(unlisted.map(textOf)).toEqual([]);
  });

  test.skipIf(selfTest || only !== undefined)('each listed deviation still occurs', () => {
    expect(deviations.filter((each) => !used.has(each))).toEqual([]);
  });

  test('each listed deviation is documented', () => {
    const documented = readFileSync(join(repositoryPath, 'docs', 'deviations.md'), 'utf8');
    expect(deviations.map((each) => each.documented).filter((text) => !documented.includes(text))).toEqual([]);
  });
});

function brokenScripts(transcripts: Transcripts): unknown[] {
  return [...transcripts.values()].map((steps) => steps.at(-1)!).filter(({ api }) => api === '');
}

function textOf({ script, step, path, apache, ottla }: Difference): string {
  const shown = (value: unknown): string => JSON.stringify(value)?.slice(0, SHOWN_VALUE_LENGTH) ?? 'nothing';
  return `${script}: ${step}: ${path}: Apache Kafka has ${shown(apache)}, Ottla ${shown(ottla)}`;
}

function dump(transcripts: { readonly [side: string]: Transcripts }): void {
  const folder = process.env['OTTLA_DIFFERENTIAL_DUMP'];
  if (folder === undefined) return;
  for (const [side, transcript] of Object.entries(transcripts)) {
    writeFileSync(join(folder, `${side}.json`), JSON.stringify(Object.fromEntries(transcript), null, 1));
  }
}
