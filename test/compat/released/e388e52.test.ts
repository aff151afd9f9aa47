import { describeTestsOf } from './vitest-files.ts';

await describeTestsOf('e388e52');
