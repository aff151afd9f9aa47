import { describeTestsOf } from './vitest-files.ts';

await describeTestsOf('95cfd12');
