import { describeTestsOf } from './vitest-files.ts';

await describeTestsOf('97fd4e46');
