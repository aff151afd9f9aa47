import { describeTestsOf } from './vitest-files.ts';

await describeTestsOf('1038990e');
