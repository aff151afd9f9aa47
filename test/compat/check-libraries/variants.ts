// The services of docs/testing/check.md. ground-truth.test.ts establishes which ones can lose records.

/** Each form has the fault that makes it lose records, or null if it is safe. */
const FORMS = {
  kafkajs: { 'quick-start': null, unawaited: 'crash', 'logged-errors': 'write-error', 'reads-output': null },
  nestjs: { 'quick-start': 'crash', safe: null },
  'confluent-kafka': { 'quick-start': 'crash', flushed: 'rejection', 'skipped-commit': 'rejection', safe: null },
  aiokafka: { 'quick-start': 'crash', safe: null },
  sarama: { 'quick-start': null, async: 'crash', 'logged-errors': 'write-error' },
  'kafka-go': { 'quick-start': 'crash', safe: null },
  java: { 'quick-start': 'crash', flushed: 'rejection', safe: null },
  spring: { 'quick-start': 'crash', 'default-error-handler': 'rejection', safe: null, 'retryable-topic': null },
  streams: { 'quick-start': null, 'own-producer': 'crash', 'exactly-once': null },
} as const;

export type Library = keyof typeof FORMS;

export interface Variant {
  readonly name: string;
  readonly library: Library;
  /** The service's only argument. */
  readonly form: string;
  readonly losesOn: 'crash' | 'write-error' | 'rejection' | null;
  readonly expected: 'PASS' | 'FAIL';
  /** The period of the service's commit timer, or 0 if it commits after each record or batch. */
  readonly commitIntervalMs: number;
}

function commitIntervalOf(library: Library, form: string): number {
  if (library === 'streams') return form === 'exactly-once' ? 100 : 30_000;
  if (library === 'sarama') return 1000;
  return form === 'quick-start' && ['confluent-kafka', 'aiokafka', 'java'].includes(library) ? 5000 : 0;
}

export const LIBRARIES = Object.keys(FORMS) as Library[];

export function variantsOf(library: Library): Variant[] {
  return Object.entries(FORMS[library]).map(([form, losesOn]) => ({
    name: `${library}/${form}`,
    library,
    form,
    losesOn,
    expected: losesOn === null ? 'PASS' : 'FAIL',
    commitIntervalMs: commitIntervalOf(library, form),
  }));
}
