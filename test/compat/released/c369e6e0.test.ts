import { describeTestsOf } from './vitest-files.ts';

await describeTestsOf('c369e6e0');
