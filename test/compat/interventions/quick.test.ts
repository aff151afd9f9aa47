import { CASES, testTable } from './table.ts';

testTable(CASES.filter(({ isQuick }) => isQuick));
