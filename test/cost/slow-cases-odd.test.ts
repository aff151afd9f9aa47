// Half of the cost table's slow cases, so that two workers can share them.
import { isQuick } from '../../bench/cost/row.ts';
import { testCostCases } from './cost-cases.ts';

testCostCases((costCase, index) => !isQuick(costCase) && index % 2 === 1);
