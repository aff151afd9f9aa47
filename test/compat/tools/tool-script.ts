// What the tool comparison runs: scripts of tool calls, written as data. Each script has topics and groups of its own.
//
// In arguments and files, '@' stands for the script's name and a dash, {bootstrap} for the broker's address, {file} for the path of the
// step's file, {folder} for an empty one, and the names of the target's places ({data}, {port}; of a cluster {brokers}, {data 1} …) for those.

import type { ToolName } from '../java/tool-host.ts';

export interface ToolScript {
  readonly name: string;
  readonly tool: ToolName;
  readonly steps: readonly ToolStep[];
  /** It runs when both brokers have been stopped. */
  readonly stopped?: true;
}

export interface ToolStep {
  /** Another tool than the script's. */
  readonly run?: ToolName;
  readonly args: readonly string[];
  readonly stdin?: string;
  readonly file?: string;
  /** The option that takes the broker's address; none where `args` have {bootstrap}. */
  readonly server?: '--broker-list' | 'none';
  /** When a tool that runs for ever is ended. */
  readonly timeoutMs?: number;
  /** Of a cluster of three: no tool runs, but this node is cleanly stopped, or started again. */
  readonly node?: { readonly stop: number } | { readonly start: number };
  /**
   * Run as a user does, and ended when its output matches `until`: what it prints from threads of its own does not come out of
   * the JVM that runs the others.
   */
  readonly ownProcess?: true;
  /** It only prepares: it has to succeed and is not compared. */
  readonly setup?: true;
  /** Run again until its output matches; only then compared. */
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
 * `lines`: in any order; `words`: columns are as wide as they like; `sets`: what stands between commas in any order; `numbers`: any number; `ids`: 22 letters of an id; `summary`: nothing but the
 * exit code and what kind of exception there was; `exit`: nothing but the exit code; `quorum`: who leads, since when and
 * how far; `proposal`: without the assignment that is proposed by chance; `lags`: the same lag once, wherever it is;
 * `payloads`: only the exit code and the decoded metadata records; `consumed`: the totals of kafka-verifiable-consumer's events.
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
  /** Text from docs/deviations.md, which has the reason. */
  readonly documented: string;
  /** Matches what only Apache Kafka's side prints. The rest of the output must be equal. */
  readonly onlyKafka: RegExp;
}

/** The scripts whose output is known and meant to differ. */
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

/** Words, and what stands in quotation marks as one. */
function splitArgs(text: string): string[] {
  return [...text.matchAll(/"([^"]*)"|(\S+)/g)].map(([, quoted, word]) => quoted ?? word ?? '');
}

/**
 * So slowly that the last record is on its way when the transaction is committed. Otherwise Java's producer (4.3.1, transaction.version 2)
 * may end a transaction before it sends its first batch: Sender asks for incomplete batches before it takes the lock under which it
 * looks for an EndTxn to send. The broker then knows of no transaction: INVALID_TXN_STATE, seen once in some 3,000 on a busy machine.
 */
export const SLOWLY = '--throughput 100';
