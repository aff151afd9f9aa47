// Sends the same requests to Ottla and to Apache Kafka. The responses must be equal field by field, unless the difference is listed.
// OTTLA_DIFFERENTIAL_DUMP=<folder> writes all transcripts to that folder.
// OTTLA_DIFFERENTIAL_ONLY=<text> runs only the scripts whose name contains the text, and on a running Apache Kafka.

import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { type RunningBroker, selfTest } from '../../support/clusters/brokers.ts';
import { repositoryPath } from '../../support/processes.ts';
import type { Responses } from '../../support/recording.ts';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { compareTranscripts, type Difference } from './compare.ts';
import { type Deviation, isListed } from './deviations.ts';
import { prepareReference, type Reference, transcriptsOf } from './reference.ts';
import type { Script } from './script.ts';

export interface Suite {
  readonly title: string;
  readonly reference: Reference;
  /** Those of the reference's scripts that are compared. The default is all of them. */
  readonly scripts?: readonly Script[];
  /** Each of these must occur, and must be documented in one of the `pages` under docs/. */
  readonly deviations: readonly Deviation[];
  readonly pages: readonly string[];
  /** Deviations that may occur here, and that another suite keeps up to date. */
  readonly inherited?: readonly Deviation[];
  /** Selects steps by their title. The others only prepare the brokers' state. */
  readonly isCompared?: (step: string) => boolean;
  startOttla(): Promise<RunningBroker>;
}

const SHOWN_VALUE_LENGTH = 300;
const only = process.env['OTTLA_DIFFERENTIAL_ONLY'];

export async function describeDifferential(suite: Suite): Promise<void> {
  const { title, reference, deviations, inherited = [], isCompared = () => true } = suite;
  const scripts = (suite.scripts ?? reference.scripts).filter(({ name }) => only === undefined || name.includes(only));
  const kafka = await prepareReference(reference, only === undefined ? undefined : scripts);
  describe.skipIf(kafka.kind === 'missing')(suiteTitle(title, kafka), () => {
    const unlisted: Difference[] = [];
    const used = new Set<Deviation>();

    test('get the same responses, except for the listed deviations', { timeout: 900_000 }, async () => {
      const runs = [toolsOf(kafka)(), transcriptsOf(suite.startOttla(), scripts, reference)] as const;
      // If one run fails, the other must still remove its broker.
      await Promise.allSettled(runs);
      const [apache, ottla] = await Promise.all(runs);
      dump({ apache, ottla });
      let requests = 0;
      const unequal = new Set<string>();
      for (const { name } of scripts) {
        const expected = apache.get(name)!;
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

function textOf({ script, step, path, apache, ottla }: Difference): string {
  const shown = (value: unknown): string => JSON.stringify(value)?.slice(0, SHOWN_VALUE_LENGTH) ?? 'nothing';
  return `${script}: ${step}: ${path}: Apache Kafka has ${shown(apache)}, Ottla ${shown(ottla)}`;
}

function dump(transcripts: { readonly [side: string]: Responses }): void {
  const folder = process.env['OTTLA_DIFFERENTIAL_DUMP'];
  if (folder === undefined) return;
  for (const [side, transcript] of Object.entries(transcripts)) {
    writeFileSync(join(folder, `${side}.json`), JSON.stringify(Object.fromEntries(transcript), null, 1));
  }
}
