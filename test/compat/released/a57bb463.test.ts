import { describeTestsOf } from './vitest-files.ts';

await describeTestsOf('a57bb463');
