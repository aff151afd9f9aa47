import { CASES, testTable } from './table.ts';

testTable(CASES.filter(({ isQuick, intervention }) => !isQuick && intervention.includes('reset')));
