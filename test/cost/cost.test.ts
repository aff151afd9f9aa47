// Sends every input of the cost table (bench/cost/) to a process under a heap cap. OTTLA_COST=full adds the slow cases.
import { afterAll, describe, expect, it } from 'vitest';
import { casesOf, isQuick, nameOf } from '../../bench/cost/row.ts';
import { CostRunner } from '../../bench/cost/runner.ts';
import { costTable } from '../../bench/cost/table.ts';

const isFull = process.env['OTTLA_COST'] === 'full';
const runner = new CostRunner({ isMetered: false });
afterAll(() => runner.stopBroker());

for (const [kind, rows] of Object.entries(costTable)) {
  describe(`cost of ${kind}`, () => {
    it('has rows with distinct names and at least one size each', () => {
      const names = rows.map(nameOf);
      expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
      expect(rows.filter((row) => casesOf(row).length === 0).map(nameOf)).toEqual([]);
    });

    for (const costCase of rows.flatMap(casesOf).filter((each) => isFull || isQuick(each))) {
      it(`${nameOf(costCase.row)}, ${costCase.size}`, async () => {
        expect((await runner.run(costCase)).problem).toBeNull();
      });
    }
  });
}
