import { describeTestsOf } from './vitest-files.ts';

await describeTestsOf('3a1a47ae');
