import { describeTestsOf } from './vitest-files.ts';

await describeTestsOf('23310752');
