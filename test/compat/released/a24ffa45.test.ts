import { describeTestsOf } from './vitest-files.ts';

await describeTestsOf('a24ffa45');
