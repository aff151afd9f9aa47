// A few seeds of the cases that matrix.ts runs in full.
import { describe, test } from 'vitest';
import { suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { casesOf, isAsExpected } from './cases.ts';
import { CLIENTS, prepareService } from './services.ts';
import { runTrial, type Trial } from './trial.ts';

const SEEDS = [1, 2];

for (const client of CLIENTS) {
  const service = await prepareService(client);
  const cases = casesOf(client);

  describe.skipIf(service.kind === 'missing').concurrent(suiteTitle(`${client} under chaos`, service), () => {
    test.for(cases.filter(({ bug }) => bug === null))('$name passes', async (row, { expect }) => {
      for (const seed of row.crashes ? SEEDS : SEEDS.slice(0, 1)) {
        const trial = await runTrial(toolsOf(service), row, seed);
        expect(isAsExpected(row, trial), JSON.stringify({ seed, ...trial }, null, 2)).toBe(true);
      }
    });

    // A seed does not fix the client's timing, and the promise is 9 seeds in 10, so one miss is allowed.
    test.for(cases.filter(({ bug }) => bug !== null))('$name is caught with $bug records', async (row, { expect }) => {
      const misses: Trial[] = [];
      for (const seed of SEEDS) {
        const trial = await runTrial(toolsOf(service), row, seed);
        if (isAsExpected(row, trial)) break;
        misses.push(trial);
      }
      expect(misses.length, JSON.stringify(misses, null, 2)).toBeLessThan(SEEDS.length);
    });
  });
}
