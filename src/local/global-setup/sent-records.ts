/**
 * Seed records are converted to bytes in the runner's process, because IPC drops prototypes and so `toJSON`. The bytes
 * depend on which fields have a named schema. A project file may decide that, so each case is sent.
 */
import { errorMessage } from '../../base/error-text.ts';
import { RecordSource, type Seed, seedOf } from '../../toolkit/control-api/seeds/seed.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import type { ProduceOptions } from '../../toolkit/public/schemas.ts';
import type { GivenOptions, GivenTopic } from '../start/given-options.ts';

/** For each case, this has the records or the reason why they are invalid. */
type SentRecords = ReadonlyMap<string, Seed['records'] | string>;

export interface SentOptions extends Omit<GivenOptions, 'topics'> {
  readonly topics?: readonly (Omit<GivenTopic, 'records'> & { readonly records?: SentRecords })[];
}

/** Only the presence of a schema matters here. */
const ALL_CASES: readonly ProduceOptions[] = [
  {},
  { keySchema: 1 },
  { valueSchema: 1 },
  { keySchema: 1, valueSchema: 1 },
];

export function sentOptions({ topics, ...given }: GivenOptions): SentOptions {
  if (topics === undefined) return given;
  const hasProject = given.project !== undefined || Boolean(given.foundProjects?.length);
  const sent = topics.map(({ records, ...topic }) => {
    if (records === undefined) return topic;
    const cases = hasProject ? ALL_CASES : [topic];
    return { ...topic, records: new Map(cases.map((each) => [caseOf(each), converted(topic.name, records, each)])) };
  });
  return { ...given, topics: sent };
}

export function receivedOptions({ topics, ...given }: SentOptions): GivenOptions {
  if (topics === undefined) return given;
  const received = topics.map(({ records, ...topic }) => (records ? { ...topic, records: sourceOf(records) } : topic));
  return { ...given, topics: received };
}

function caseOf({ keySchema, valueSchema }: ProduceOptions): string {
  return `${keySchema !== undefined} ${valueSchema !== undefined}`;
}

function converted(topic: string, records: unknown, encoding: ProduceOptions): Seed['records'] | string {
  try {
    return seedOf(topic, records, encoding).records;
  } catch (error) {
    return errorMessage(error);
  }
}

function sourceOf(sent: SentRecords): RecordSource {
  return new RecordSource((encoding) => {
    const records = sent.get(caseOf(encoding))!;
    if (typeof records === 'string') throw new TestkitError('OTTLA_INVALID_ARGUMENT', records);
    return { records, files: [] };
  });
}
