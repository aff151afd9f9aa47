// The recordings of Apache Kafka's responses: what is read is what was written, and a stale file is never used.
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { temporaryFolder } from '../support/processes.ts';
import { Recording, type RecordingOptions } from '../support/recording.ts';

const odd = { big: 2n ** 63n, rate: Number.NaN, none: null, text: '= 1\t\n\n' };
const steps = [odd, 'closed', odd, { ...odd, none: '' }].map((answer, index) => ({ step: `${index}\t\n`, answer }));
const responses = new Map([
  ['empty', []],
  ['odd', steps],
]);

function recorded(): (changes?: Partial<RecordingOptions>) => Recording {
  const folder = temporaryFolder('recording');
  onTestFinished(folder.remove);
  onTestFinished(() => void vi.unstubAllEnvs());
  const path = join(folder.path, 'kafka.txt');
  const options = { path, testFile: 'a.test.ts', kafkaVersion: '4.4.0', inputs: [Buffer.of(1)], platform: 'one' };
  vi.stubEnv('OTTLA_RECORD', '1');
  expect(new Recording(options).needsKafka).toBe(true);
  new Recording(options).update(responses);
  vi.stubEnv('OTTLA_RECORD', '');
  return (changes) => new Recording({ ...options, ...changes });
}

test('returns the recorded responses without Kafka', () => {
  const recording = recorded()();
  expect(recording.needsKafka).toBe(false);
  expect(recording.read()).toEqual(responses);
});

test.each([{ kafkaVersion: '4.4.1' }, { inputs: [Buffer.of(2)] }, { path: 'missing.txt' }])(
  'fails with the command that records again after the change %j',
  (changes) => {
    const recording = recorded()(changes);
    expect(recording.needsKafka).toBe(false);
    expect(() => recording.read()).toThrow('OTTLA_RECORD=1 npx vitest run a.test.ts');
  },
);

test('needs Kafka on another platform, and leaves the file as it is', () => {
  const open = recorded();
  expect(open({ platform: 'other' }).needsKafka).toBe(true);
  open({ platform: 'other' }).update(new Map());
  expect(open().read()).toEqual(responses);
});
