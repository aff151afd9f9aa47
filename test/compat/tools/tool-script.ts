// The tool comparison runs scripts of tool calls, written as data. Each script has its own topics and groups.
//
// In arguments and files, '@' stands for the script's name and a dash, {bootstrap} for the broker's address, {file} for the path of the
// step's file, and {folder} for an empty folder. The keys of the target's `places` are placeholders too: {data} and {port}, or for a
// cluster {brokers}, {data 1} and so on.

import type { ToolName } from '../java/tool-host.ts';

export interface ToolScript {
  readonly name: string;
  readonly tool: ToolName;
  readonly steps: readonly ToolStep[];
  /** The script runs after both brokers have been stopped. */
  readonly stopped?: true;
}

export interface ToolStep {
  /** Overrides the script's tool for this step. */
  readonly run?: ToolName;
  readonly args: readonly string[];
  readonly stdin?: string;
  readonly file?: string;
  /** The option that takes the broker's address, or 'none' if `args` contains {bootstrap}. */
  readonly server?: '--broker-list' | 'none';
  /** The time after which a long-running tool is stopped. */
  readonly timeoutMs?: number;
  /** In a three-node cluster, the step cleanly stops or restarts this node instead of running a tool. */
  readonly node?: { readonly stop: number } | { readonly start: number };
  /**
   * Runs the tool in a separate process, and stops it when its output matches `until`. The tool host does not capture what a tool's
   * background threads print.
   */
  readonly ownProcess?: true;
  /** A setup step, which must succeed and is not compared. */
  readonly setup?: true;
  /** The step is retried until its output matches. Only that output is compared. */
  readonly until?: RegExp;
  /** The output must match before it is normalised. This catches a step that fails in the same way on both brokers. */
  readonly shows?: RegExp;
  /** Removed from the output before `only` and `normalise` apply. Needs the `g` flag. */
  readonly without?: RegExp;
  /** Only the exit code and the distinct matches are compared. Needs the `g` flag. */
  readonly only?: RegExp;
  /** Applied to the output in this order, before the comparison. */
  readonly normalise?: readonly Normaliser[];
}

/**
 * - `lines` sorts the lines.
 * - `words` ignores column widths.
 * - `sets` sorts comma-separated lists.
 * - `numbers` masks all numbers.
 * - `ids` masks 22-character ids.
 * - `summary` keeps only the exit code and the exceptions.
 * - `exit` keeps only the exit code.
 * - `quorum` masks the leader id and epoch, the high watermark and the lag.
 * - `proposal` masks the randomly proposed assignment.
 * - `lags` keeps each distinct lag once, whichever partition has it.
 * - `payloads` keeps only the exit code and the decoded metadata records.
 * - `consumed` keeps the totals of kafka-verifiable-consumer's events.
 */
export type Normaliser =
  | 'quorum'
  | 'proposal'
  | 'lags'
  | 'payloads'
  | 'consumed'
  | 'lines'
  | 'words'
  | 'sets'
  | 'numbers'
  | 'ids'
  | 'summary'
  | 'exit';

export interface Listed {
  readonly script: string;
  /** Text from docs/reference/deviations.md, which has the reason. */
  readonly documented: string;
  /** Matches what only Apache Kafka's side prints. The rest of the output must be equal. */
  readonly onlyKafka: RegExp;
}

/** The scripts whose output differs intentionally. */
export const listed: readonly Listed[] = [
  {
    script: 'metadata-shell',
    documented: 'the bootstrap records of a new directory',
    // Apache Kafka's bootstrap file is also its first snapshot, so it has the quorum's control records too.
    onlyKafka: /^.* Ignoring control record with type KRAFT_(VERSION|VOTERS) .*\n/gm,
  },
];

export function step(args: string, more: Omit<Partial<ToolStep>, 'args'> = {}): ToolStep {
  return { args: splitArgs(args), ...more };
}

export const prepare = (run: ToolName, args: string, more: Omit<Partial<ToolStep>, 'args'> = {}): ToolStep =>
  step(args, { run, setup: true, ...more });

export const stopNode = (id: number): ToolStep => ({ args: [], setup: true, node: { stop: id } });
export const startNode = (id: number): ToolStep => ({ args: [], setup: true, node: { start: id } });

export const createTopic = (name: string, partitions = 1, more = ''): ToolStep =>
  prepare('kafka-topics', `--create --topic ${name} --partitions ${partitions} ${more}`);

/** Records `0`, `1`, … with the key `k0`, `k1`, …, one request each. */
export const produce = (topic: string, count: number): ToolStep =>
  prepare(
    'kafka-console-producer',
    `--topic ${topic} --sync --reader-property parse.key=true --reader-property key.separator=:`,
    {
      stdin: Array.from({ length: count }, (_, i) => `k${i}:${i}\n`).join(''),
    },
  );

/** Produces one record for each line. */
export const produceLines = (topic: string, lines: readonly string[], more = ''): ToolStep =>
  prepare('kafka-console-producer', `--topic ${topic} ${more}`, { stdin: `${lines.join('\n')}\n` });

/** Produces records whose keys spread them over the partitions. */
export const produceKeyed = (topic: string, count: number, more = ''): ToolStep =>
  produceLines(
    topic,
    Array.from({ length: count }, (_, i) => `key-${i}\tvalue-${i}`),
    `--reader-property parse.key=true ${more}`,
  );

/** Compares the first `count` records of a topic. */
export const read = (topic: string, count: number, more = '', options: Partial<ToolStep> = {}): ToolStep =>
  step(`--topic ${topic} --from-beginning --max-messages ${count} --timeout-ms 60000 ${more}`, {
    run: 'kafka-console-consumer',
    shows: new RegExp(`Processed a total of ${count} messages`),
    ...options,
  });

export const GROUP_PROTOCOLS = ['classic', 'consumer'] as const;

export const consume = (topic: string, group: string, count: number, more = ''): ToolStep =>
  prepare(
    'kafka-console-consumer',
    `--topic ${topic} --group ${group} --from-beginning --max-messages ${count} --timeout-ms 15000 ${more}`,
  );

/** Splits at whitespace, and keeps quoted text as one argument. */
function splitArgs(text: string): string[] {
  return [...text.matchAll(/"([^"]*)"|(\S+)/g)].map(([, quoted, word]) => quoted ?? word ?? '');
}

/**
 * Produces slowly enough that the last record is already in flight when the transaction commits. Otherwise the Java producer (4.3.1,
 * transaction.version 2) may end a transaction before it sends its first batch, because Sender checks for incomplete batches before it
 * takes the lock under which it checks for a pending EndTxn. The broker then has no transaction and returns INVALID_TXN_STATE, which
 * happened about once in 3,000 on a busy machine.
 */
export const SLOWLY = '--throughput 100';
