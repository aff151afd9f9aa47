// Runs Apache Kafka's unmodified tools against Apache Kafka 4.4.0 and against Ottla, which have the same settings. Both must print the
// same, unless the difference is listed. Most cases are scripts (cases/); those that need code (suites/) use the same two brokers.
//
// OTTLA_RECORD=1 regenerates results.json and docs/reference/tools.md. OTTLA_TOOLS_ONLY=<text>,… selects scripts and suites by name.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { IN_MEMORY_DESCRIPTIONS, PATIENT_STREAMS_GROUPS } from '../../support/clients/streams-member.ts';
import { REFERENCE_RELEASE, selfTest, startApacheKafka, startTested } from '../../support/clusters/brokers.ts';
import { repositoryPath } from '../../support/processes.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { onBoth, Side, type Sides } from '../java/comparison.ts';
import { ToolHost } from '../java/tool-host.ts';
import { scripts } from './cases/index.ts';
import { record, renderTools } from './results.ts';
import { failureOf, inKafkasWords, isChosen, isRecording, type Outcome, runScripts } from './run-scripts.ts';
import { dumpLogSuite } from './suites/dump-log.ts';
import { formatterSuite } from './suites/formatters.ts';
import { groupSuite } from './suites/groups.ts';
import { shareGroupSuite } from './suites/share-groups.ts';
import { streamsGroupSuite } from './suites/streams-groups.ts';
import { topicSuite } from './suites/topics.ts';
import { transactionSuite } from './suites/transactions.ts';
import { wrapperSuite } from './suites/wrappers.ts';
import { listed, type ToolScript } from './tool-script.ts';

const toolchain = await prepareJava();
const properties = {
  ...PATIENT_STREAMS_GROUPS,
  ...IN_MEMORY_DESCRIPTIONS,
  // The check deletes empty groups, and the two brokers would reach it at different points of a long run.
  'offsets.retention.check.interval.ms': '86400000',
};
const liveSuites = [
  topicSuite,
  groupSuite,
  streamsGroupSuite,
  transactionSuite,
  formatterSuite,
  wrapperSuite,
  shareGroupSuite,
];

function compareScripts(sides: () => Sides, chosen: readonly ToolScript[]): void {
  let outcomes: Record<keyof Sides, Map<string, Outcome>>;
  beforeAll(async () => {
    outcomes = await onBoth(sides(), (side) => runScripts(side, chosen));
  }, 1_500_000);

  for (const script of chosen) {
    test(script.name, () => {
      const expected = outcomes.apache.get(script.name);
      expect(failureOf(expected)).toBeUndefined();
      const actual = inKafkasWords(outcomes.ottla.get(script.name), expected);
      const deviation = selfTest ? undefined : listed.find((each) => each.script === script.name);
      if (deviation === undefined) {
        expect(actual).toEqual(expected);
      } else {
        expect(actual, 'the listed difference no longer shows').not.toEqual(expected);
        expect(actual).toEqual(
          expected?.map(({ step, text }) => ({ step, text: text.replace(deviation.onlyKafka, '') })),
        );
      }
      if (isRecording && !selfTest) record(script, deviation === undefined ? 'equal' : 'listed');
    });
  }
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('Official tools beside Apache Kafka', toolchain), () => {
  let started: Sides | undefined;
  const sides = (): Sides => started!;
  const live = scripts.filter((script) => isChosen(script) && !script.stopped);
  const stopped = scripts.filter((script) => isChosen(script) && script.stopped);

  beforeAll(async () => {
    const java = toolsOf(toolchain);
    const [ottla, apache] = await Promise.all([
      startTested({ properties, releaseVersion: REFERENCE_RELEASE }),
      startApacheKafka(java, { properties }),
    ]);
    started = { ottla: new Side(ottla, new ToolHost(java)), apache: new Side(apache, new ToolHost(java)) };
  });

  afterAll(async () => {
    if (started === undefined) return;
    await onBoth(started, async (side) => {
      await side.host.stop();
      await side.broker.remove();
    });
  });

  // The scripts run first, because some of them list every topic or group.
  if (live.length > 0) describe('running brokers', () => compareScripts(sides, live));
  for (const suite of liveSuites.filter(isChosen)) suite(sides);

  if (stopped.length > 0) {
    describe('stopped brokers', () => {
      beforeAll(async () => {
        await onBoth(sides(), async (side) => {
          // The next tool gets a new JVM, without the warnings of clients that earlier tools left open.
          await side.host.stop();
          await side.broker.stop();
        });
      });
      compareScripts(sides, stopped);
      // It scans what all the other cases have written.
      if (live.length + stopped.length === scripts.length) dumpLogSuite(sides);
    });
  }

  test('each listed difference is documented', () => {
    const documented = readFileSync(join(repositoryPath, 'docs', 'reference/deviations.md'), 'utf8');
    expect(listed.map((each) => each.documented).filter((text) => !documented.includes(text))).toEqual([]);
  });

  if (isRecording) {
    test('regenerates docs/reference/tools.md', () =>
      writeFileSync(join(repositoryPath, 'docs', 'reference/tools.md'), renderTools()));
  }
});
