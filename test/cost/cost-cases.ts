// Sends inputs of the cost table (bench/cost/) to a process under a heap cap.
import { afterAll, describe, expect, it } from 'vitest';
import { type CostCase, casesOf, nameOf } from '../../bench/cost/row.ts';
import { CostRunner } from '../../bench/cost/runner.ts';
import { costTable } from '../../bench/cost/table.ts';

/** Declares a test for each selected case. `index` counts the rows of the case's kind. */
export function testCostCases(isSelected: (costCase: CostCase, index: number) => boolean): void {
  const runner = new CostRunner({ isMetered: false });
  afterAll(() => runner.stopBroker());
  for (const [kind, rows] of Object.entries(costTable)) {
    const cases = rows.flatMap((row, index) => casesOf(row).filter((costCase) => isSelected(costCase, index)));
    describe(`cost of ${kind}`, () => {
      for (const costCase of cases) {
        it(`${nameOf(costCase.row)}, ${costCase.size}`, async () => {
          expect((await runner.run(costCase)).problem).toBeNull();
        });
      }
    });
  }
}
