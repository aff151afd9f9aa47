import { describeTestsOf } from './vitest-files.ts';

await describeTestsOf('5dc382f');
