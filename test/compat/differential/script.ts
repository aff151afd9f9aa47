// The differential test runs scripts of requests, written as data. Each script has its own topics and groups, so scripts can run
// concurrently. The steps of a script run in order.
//
// In a body, '@' inside a string stands for the script's name and a dash ('@orders' in the script `fetch` is the topic `fetch-orders`). A
// string such as '$memberId' stands for a value that an earlier step saved.

import type { CompressionType } from '../../../src/wire/records/record-batch.ts';
import { buildBatch } from '../../../src/wire/records/records.ts';
import { type RawRequest, versionsOf } from '../../support/clients/raw-client.ts';

export interface Script {
  readonly name: string;
  readonly steps: readonly Step[];
  /** The script changes state that other scripts see, so it runs after them. */
  readonly alone?: true;
}

export type Step = RequestStep | TakeStep | ReadyStep | SettledStep;

export interface RequestStep extends RawRequest {
  /** Describes the request when the API and version are not enough. Differences are reported under this name. */
  readonly name?: string;
  /** The name of the connection, 'main' by default. It is opened on first use, and reopened if it was closed. */
  readonly connection?: string;
  /** The listener that receives the request. The default is the client listener. */
  readonly listener?: 'controller';
  /** The user that the step's connection logs in as with SASL PLAIN. The default is the user of the run, if it has one. */
  readonly user?: string;
  /** Values to save for later steps, as name -> path in the response, such as 'topics.0.topicId'. */
  readonly save?: Readonly<Record<string, string>>;
  /** The `take` step with this name awaits and compares the response. */
  readonly later?: string;
  /** The request crashes Apache Kafka's handler, so neither it nor later requests on the connection get a response. */
  readonly silent?: true;
  /** No response is expected. A second request is sent after this one to verify that. */
  readonly probe?: true;
  /** Compares only the elements of the collection `of` whose field `by` starts with the script's name, or is one of `values`. */
  readonly keep?: { readonly of: string; readonly by: string; readonly values?: readonly unknown[] };
  /** Paths ('*' is any index) of collections that Apache Kafka returns in no defined order. They are sorted on both sides. */
  readonly unordered?: readonly string[];
  /** The request is retried until the response has this value. Only that response is compared. */
  readonly until?: { readonly path: string; readonly is: unknown };
  /** A setup step, whose response is not compared. */
  readonly setup?: true;
  /** Builds the request for another version. The steps of `eachVersion` have it. */
  readonly inVersion?: (version: number) => Omit<RequestStep, 'api' | 'version'>;
}

export interface TakeStep {
  readonly take: string;
}

/** Waits until a topic's partitions are served and known to the group coordinator, which can be after the broker has responded. */
export interface ReadyStep {
  readonly ready: string;
}

/** Waits until the broker has applied all of its controller's metadata changes. */
export interface SettledStep {
  readonly settled: true;
}

/** An id that belongs to no topic in any cluster. */
export const UNKNOWN_ID = 'hloYyovRSj-Y0Z7LtQuJ3A';
export const ZERO_ID = 'AAAAAAAAAAAAAAAAAAAAAA';

/** One step per stable version of the API. */
export function eachVersion(
  api: string,
  make: (version: number) => Omit<RequestStep, 'api' | 'version'>,
): RequestStep[] {
  return versionsOf(api).map((version) => ({ api, version, inVersion: make, ...make(version) }));
}

export function newestVersion(api: string): number {
  return versionsOf(api).at(-1)!;
}

/** A request in the newest version. */
export function ask(
  name: string,
  api: string,
  body: RawRequest['body'] & object,
  more: Omit<Partial<RequestStep>, 'name' | 'api' | 'body'> = {},
): RequestStep {
  return { name, api, version: newestVersion(api), body, ...more };
}

export interface NewTopic {
  readonly partitions?: number;
  readonly configs?: Readonly<Record<string, string>>;
}

/** Creates a topic and saves its id as `<name without @>Id`. */
export function createTopic(name: string, { partitions = 1, configs = {} }: NewTopic = {}): RequestStep {
  return {
    api: 'CreateTopics',
    version: 7,
    setup: true,
    body: {
      topics: [
        {
          name,
          numPartitions: partitions,
          replicationFactor: 1,
          configs: Object.entries(configs).map(([key, value]) => ({ name: key, value })),
        },
      ],
      timeoutMs: 30_000,
    },
    save: { [`${name.replace('@', '')}Id`]: 'topics.0.topicId' },
  };
}

/** The default timestamp of a batch's first record. It is fixed, far from the current time, and not subject to the default retention. */
export const RECORD_TIMESTAMP = 1_700_000_000_000;

export interface NewBatch {
  readonly count?: number;
  readonly firstTimestamp?: number;
  readonly valueBytes?: number;
  readonly keyless?: boolean;
  readonly compressionType?: CompressionType;
  readonly producerId?: number;
  readonly producerEpoch?: number;
  readonly baseSequence?: number;
  readonly transactional?: boolean;
}

/** A batch that is built only when its step runs, because it contains values that earlier steps saved. */
export interface LateBatch {
  readonly batchOf: Readonly<Record<string, unknown>>;
}

export function isLateBatch(value: object): value is LateBatch {
  return 'batchOf' in value;
}

/** A batch of records, one millisecond apart. */
export function batch(options: NewBatch = {}): Buffer {
  const { count = 1, firstTimestamp = RECORD_TIMESTAMP, valueBytes = 8, keyless = false, ...producer } = options;
  return buildBatch({
    nowMs: firstTimestamp,
    ...producer,
    records: Array.from({ length: count }, (_, i) => ({
      timestamp: firstTimestamp + i,
      key: keyless ? null : Buffer.from(`key-${i}`),
      value: Buffer.alloc(valueBytes, 97 + i),
    })),
  });
}

/** Appends batches to a partition, one request each. */
export function produce(topic: string, partition: number, ...batches: readonly Buffer[]): RequestStep[] {
  return batches.map((records) => ({
    api: 'Produce',
    version: 12,
    setup: true,
    body: {
      acks: -1,
      timeoutMs: 30_000,
      topicData: [{ name: topic, partitionData: [{ index: partition, records }] }],
    },
  }));
}
