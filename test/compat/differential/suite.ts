// Sends the same requests to Ottla and to Apache Kafka. The responses must be equal field by field, unless the difference is listed.
// OTTLA_DIFFERENTIAL_DUMP=<folder> writes all transcripts to that folder.
// OTTLA_DIFFERENTIAL_ONLY=<text> runs only the scripts whose name contains the text.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type RunningBroker, selfTest } from '../../support/clusters/brokers.ts';
import { repositoryPath } from '../../support/processes.ts';
import { type JavaToolchain, prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { compareTranscripts, type Difference } from './compare.ts';
import { type Deviation, isListed } from './deviations.ts';
import { runAll, type Transcripts } from './run-all.ts';
import type { Script } from './script.ts';

export interface Suite {
  readonly title: string;
  readonly scripts: readonly Script[];
  /** Each of these must occur, and must be documented in one of the `pages` under docs/. */
  readonly deviations: readonly Deviation[];
  readonly pages: readonly string[];
  /** Deviations that may occur here, and that another suite keeps up to date. */
  readonly inherited?: readonly Deviation[];
  /** The reference is a release before 4.0. */
  readonly isBefore4?: boolean;
  /** Selects steps by their title. The others only prepare the brokers' state. */
  readonly isCompared?: (step: string) => boolean;
  startOttla(): Promise<RunningBroker>;
  startApache(java: JavaToolchain): Promise<RunningBroker>;
}

const toolchain = await prepareJava();
const SHOWN_VALUE_LENGTH = 300;
const only = process.env['OTTLA_DIFFERENTIAL_ONLY'];

export function describeDifferential(suite: Suite): void {
  const { title, deviations, inherited = [], isBefore4 = false, isCompared = () => true } = suite;
  const scripts = suite.scripts.filter(({ name }) => only === undefined || name.includes(only));
  describe.skipIf(toolchain.kind === 'missing')(suiteTitle(title, toolchain), () => {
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
      const ottla = await kept(suite.startOttla());
      brokers = { ottla, apache: await kept(suite.startApache(java)) };
    });

    afterAll(async () => {
      await Promise.all(started.map((broker) => broker.remove()));
    });

    test('get the same responses, except for the listed deviations', { timeout: 900_000 }, async () => {
      if (brokers === null) throw new Error('the brokers did not start');
      const run = (broker: RunningBroker) => runAll(scripts, { ...broker, isBefore4 });
      const [apache, ottla] = await Promise.all([run(brokers.apache), run(brokers.ottla)]);
      dump({ apache, ottla });
      let requests = 0;
      const unequal = new Set<string>();
      for (const { name } of scripts) {
        const expected = apache.get(name) ?? [];
        requests += expected.filter(({ step }) => isCompared(step)).length;
        for (const difference of compareTranscripts(name, expected, ottla.get(name) ?? [])) {
          if (!isCompared(difference.step)) continue;
          unequal.add(`${name} ${difference.step}`);
          const deviation = [...inherited, ...deviations].find((each) => isListed(each, difference));
          if (deviation === undefined) unlisted.push(difference);
          else used.add(deviation);
        }
      }
      console.log(
        `${requests} requests: ${requests - unequal.size} answered equally, ${unequal.size} not; ` +
          `${used.size} deviations listed and met, ${unlisted.length} differences not listed`,
      );
      expect(brokenScripts(apache), 'scripts that Apache Kafka could not be led through').toEqual([]);
      expect(brokenScripts(ottla), 'scripts that Ottla could not be led through').toEqual([]);
      expect(unlisted.map(textOf)).toEqual([]);
    });

    test.skipIf(selfTest || only !== undefined)('each listed deviation still occurs', () => {
      expect(deviations.filter((each) => !used.has(each))).toEqual([]);
    });

    test('each listed deviation is documented', () => {
      const documented = suite.pages.map((page) => readFileSync(join(repositoryPath, 'docs', page), 'utf8')).join();
      expect(deviations.map((each) => each.documented).filter((text) => !documented.includes(text))).toEqual([]);
    });
  });
}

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
