/** The places where an input can arrive: the named topics, the rows of `--ids-command`, and topics that were not named. */
import { quoted } from '../../base/phrases.ts';
import type { Comparison } from '../client/delivery/comparison.ts';
import type { Case } from '../client/delivery/ledger.ts';
import type { RecordData } from '../public/records.ts';
import type { CheckSpec } from './spec.ts';
import type { Subject } from './subject.ts';
import type { OutputCount } from './verdict.ts';

/** The name of the output that is not a topic. */
export const ROWS = '--ids-command';

export interface Input extends Case {
  readonly number: number;
  /** How often it is in each output that has it. */
  readonly copies: ReadonlyMap<string, number>;
}

export function isDeadLetterName(topic: string): boolean {
  const words = topic.replace(/([a-z])([A-Z])/g, '$1 $2').replace(/[^a-z]/gi, ' ');
  return /dl[qt]\b|\b(dead(letter\w*)?|errors?|failed|failures?|invalid|rejected|poison|parking\w*|quarantine)\b/i.test(
    words,
  );
}

export const isForFailures = (topic: string): boolean => isDeadLetterName(topic) || /retr(y|ies)/i.test(topic);

export const outputName = (name: string): string => (name === ROWS ? `the rows of ${ROWS}` : quoted(name));

export class Outputs {
  readonly names: readonly string[];
  readonly #spec: CheckSpec;
  readonly #subject: Subject;
  /** By its number, the topic in which an input was found although no named output has its ID. */
  readonly #diverted = new Map<number, string>();
  /** The named outputs that get inputs without any failure. */
  #ordinary: readonly string[] = [];
  #required: readonly (readonly string[])[] = [];
  /** The number of the last input that no fault can have hit. */
  #lastWithoutFaults = Infinity;

  constructor(spec: CheckSpec, subject: Subject) {
    this.#spec = spec;
    this.#subject = subject;
    this.names = [...(subject.rows === null ? [] : [ROWS]), ...spec.delivery.to];
  }

  /** The named topics that get the service's ordinary output. */
  get mainTopics(): readonly string[] {
    return this.#ordinary.filter((name) => name !== ROWS);
  }

  /** An input must reach one output of each of these sets, or else an output for failures. One must not hide a loss in another. */
  get required(): readonly (readonly string[])[] {
    return this.#required;
  }

  endInputWithoutFaults(): void {
    this.#lastWithoutFaults = this.#subject.numbers.last;
  }

  withoutFaults(inputs: readonly Input[]): Input[] {
    return inputs.filter(({ number }) => number <= this.#lastWithoutFaults);
  }

  isDiverted({ number }: Input): boolean {
    return this.#diverted.has(number);
  }

  acceptDiverted(found: Iterable<readonly [number: number, topic: string]>): void {
    for (const [number, topic] of found) this.#diverted.set(number, topic);
  }

  /** Learns from the inputs that arrived without any fault. */
  learn(inputs: readonly Input[]): void {
    const used = this.names.filter((name) => inputs.some(({ copies }) => copies.has(name)));
    const hasAll = (names: readonly string[], some: readonly Input[]): boolean =>
      some.every(({ copies }) => names.some((name) => copies.has(name)));
    const ordinary = used.filter((name) => !isForFailures(name) || hasAll([name], inputs));
    this.#ordinary = ordinary.length > 0 ? ordinary : used;

    // An input that the service refuses, such as an invalid sample, need not be in an ordinary output.
    const accepted = inputs.filter(({ copies }) => [...copies.keys()].every((name) => this.#ordinary.includes(name)));
    const complete = this.#ordinary.filter((name) => hasAll([name], accepted));
    const routes = this.#ordinary.filter((name) => !complete.includes(name));
    this.#required = complete.map((name) => [name]);
    if (routes.length > 0 && hasAll(routes, accepted)) this.#required = [...this.#required, routes];
  }

  /** Returns the outputs in which a loss could go unnoticed, because another output has the same inputs. */
  masked(inputs: readonly Input[]): string[] {
    const isMasked = (name: string, { copies }: Input): boolean => {
      const peers = this.#required.find((names) => names.includes(name)) ?? this.names;
      return copies.has(name) && peers.some((peer) => peer !== name && copies.has(peer));
    };
    const faultless = this.withoutFaults(inputs);
    return this.names.filter((name) => !isForFailures(name) && faultless.some((each) => isMasked(name, each)));
  }

  /** Returns the topics that the service has used only for its failures. */
  deadLetterTopics(inputs: readonly Input[]): string[] {
    const used = this.counts(inputs).filter(({ records }) => records > 0);
    return used.map(({ name }) => name).filter((name) => name !== ROWS && !this.#ordinary.includes(name));
  }

  async match(comparison: Comparison, inputs: RecordData[], rows: readonly string[]): Promise<Input[]> {
    const { feeder, numbers } = this.#subject;
    await comparison.readInputs(sourceOf(inputs));
    let cases = comparison.cases();
    const allCopies = cases.map(() => new Map<string, number>());
    for (const name of this.names) {
      if (name !== ROWS) await comparison.readOutputs(sourceOf(await this.#read(name)));
      else await comparison.readIds(feeder.redelivers ? rows : rows.map((row) => numbers.inText(row)[0] ?? row));
      const before = cases;
      cases = comparison.cases();
      for (const [index, { outputCount }] of cases.entries()) {
        const added = outputCount - before[index]!.outputCount;
        if (added > 0) allCopies[index]!.set(name, added);
      }
    }
    return cases.map((each, index) => {
      const [number, copies] = [feeder.numberOf(each.input), allCopies[index]!];
      const outputCount = this.#arrivals(copies);
      const divertedTo = outputCount === 0 ? this.#diverted.get(number) : undefined;
      if (divertedTo !== undefined) copies.set(divertedTo, 1);
      return { ...each, number, copies, outputCount: divertedTo === undefined ? outputCount : 1 };
    });
  }

  counts(inputs: readonly Input[]): OutputCount[] {
    return [...new Set([...this.names, ...inputs.flatMap(({ copies }) => [...copies.keys()])])].map((name) => {
      const counts = inputs.flatMap(({ copies }) => copies.get(name) ?? []);
      return { name, records: counts.length, duplicates: counts.reduce((sum, count) => sum + count - 1, 0) };
    });
  }

  /** One copy in each required output counts once, and an input that one of them lacks does not count. */
  #arrivals(copies: Input['copies']): number {
    if (this.#required.length === 0) return Math.max(0, ...copies.values());
    const countIn = (names: readonly string[]): number => names.reduce((sum, name) => sum + (copies.get(name) ?? 0), 0);
    const counts = this.#required.map(countIn);
    const failures = countIn(this.names.filter((name) => !this.#ordinary.includes(name)));
    return failures + (counts.includes(0) ? 0 : Math.max(...counts));
  }

  /** The input of a feed command has no key that its output could keep, so by default its number may be anywhere. */
  async #read(topic: string): Promise<RecordData[]> {
    const { cluster, feeder, numbers } = this.#subject;
    const { keyFormat, delivery } = this.#spec;
    const records = await cluster.read(topic, keyFormat);
    if (feeder.redelivers || delivery.outputId !== undefined) return records;
    return records.flatMap((record) => {
      const found = numbers.inRecord(record);
      return found.length === 0 ? record : found.map((number) => ({ ...record, key: Buffer.from(String(number)) }));
    });
  }
}

function sourceOf(records: RecordData[]): Parameters<Comparison['readInputs']>[0] {
  return {
    get isCaughtUp() {
      return records.length === 0;
    },
    poll: async () => records.splice(0),
  };
}
