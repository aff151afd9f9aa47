/** The types of the cost table, which test/cost/ checks and `npm run bench -- cost` measures. */

/** The outcome of one input. */
export type Outcome =
  /** The input got a regular response. That includes ordinary errors, such as an unknown topic or a missing ACL. */
  | { readonly kind: 'served' }
  /** The input was rejected because of its size or shape. `message` is the error that was returned or logged. */
  | { readonly kind: 'refused'; readonly message: string }
  /** The input caused an internal error, such as UNKNOWN_SERVER_ERROR or a 500, or it ended a process. */
  | { readonly kind: 'failed'; readonly message: string };

export const SERVED: Outcome = { kind: 'served' };

/** An ephemeral broker process under the heap cap. */
export interface CostBroker {
  readonly host: string;
  readonly port: number;
  /** The log so far. */
  output(): string;
}

/** Rows that refer to the same setup object share a broker in the test, so keep them next to each other. */
export interface BrokerSetup {
  /** Further arguments of `ottla`, such as `--topic` or `--user`. */
  readonly args: readonly string[];
  /** Runs once after the start, and is not measured. */
  readonly fill?: (broker: CostBroker) => Promise<void>;
}

export interface CliRun {
  /** The arguments of `ottla`. A broker that they start is stopped as soon as it serves. */
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly stdin?: string | Buffer;
}

export interface CostContext {
  /** The row's broker. Reading it throws if the row has no `broker`. */
  readonly broker: CostBroker;
  /** An empty directory, which is removed after the case. It is the working directory of `runCli`. */
  readonly folder: string;
  /** Runs the CLI under the heap cap. The benchmark then reports this process instead of the broker. */
  runCli(run: CliRun): Promise<Outcome>;
}

export interface CostRow {
  /** The Kafka API, HTTP operation or CLI file that takes the input. The coverage checks look for these names. */
  readonly entry: string;
  /** The shape of the input, such as "distinct unknown topics". It must be unique within the entry. */
  readonly shape: string;
  /** Omit it if the row only runs the CLI. */
  readonly broker?: BrokerSetup;
  /** The row leaves enough state behind to affect other rows, so its broker is replaced after each case. */
  readonly spoilsBroker?: boolean;
  /** A usual size, in the row's own unit. The row runs at this size and at ten times this size. */
  readonly usual?: number;
  /** A size just past a stated limit. The input must be refused at this size. */
  readonly pastLimit?: number;
  /** Matches the words that name the limit. A refusal at any size fails the row unless it matches. */
  readonly limit?: RegExp;
  /**
   * The cases that `npm test` runs. The default is `usual` and `pastLimit`; a shard runs the others, and the
   * benchmark runs all.
   */
  readonly quick?: readonly Scale[];
  /** Creates the state or the files that the input needs. It is not measured. */
  prepare?(context: CostContext, size: number): Promise<void> | void;
  /** Generates the input, sends it and classifies the result. */
  run(context: CostContext, size: number): Promise<Outcome>;
}

export type Scale = 'usual' | 'tenfold' | 'pastLimit';

export interface CostCase {
  readonly row: CostRow;
  readonly scale: Scale;
  readonly size: number;
}

export function nameOf({ entry, shape }: CostRow): string {
  return `${entry}: ${shape}`;
}

export function casesOf(row: CostRow): CostCase[] {
  const { usual, pastLimit } = row;
  const cases: CostCase[] = [];
  if (usual !== undefined)
    cases.push({ row, scale: 'usual', size: usual }, { row, scale: 'tenfold', size: 10 * usual });
  if (pastLimit !== undefined) cases.push({ row, scale: 'pastLimit', size: pastLimit });
  return cases;
}

export function isQuick({ row, scale }: CostCase): boolean {
  return row.quick?.includes(scale) ?? scale !== 'tenfold';
}

/** Returns why the outcome is unacceptable, or null if it is acceptable. */
export function problemOf({ row, scale }: CostCase, outcome: Outcome): string | null {
  if (outcome.kind === 'failed') return outcome.message;
  if (outcome.kind === 'served')
    return scale === 'pastLimit' ? 'The input is past the limit, but it was served.' : null;
  return row.limit?.test(outcome.message) === true ? null : `The refusal names no limit: ${outcome.message}`;
}
