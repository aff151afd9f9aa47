import { describeTestsOf } from './vitest-files.ts';

await describeTestsOf('35aa0e6');
