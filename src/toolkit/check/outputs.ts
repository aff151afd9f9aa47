/** The places where an input can arrive: the named topics, the rows of `--ids-command`, and dead letters. */

import { formatBinary } from '../../base/binary-formats.ts';
import { quoted } from '../../base/phrases.ts';
import { Comparison } from '../client/delivery/comparison.ts';
import { type Arrival, Expectation, isDeadLetterName } from '../client/delivery/expectation.ts';
import type { Case, Findings } from '../client/delivery/ledger.ts';
import { idOfValue } from '../client/delivery/record-ids.ts';
import type { GroupDetails } from '../public/groups.ts';
import type { RecordData } from '../public/records.ts';
import type { Account } from './account.ts';
import type { CheckSpec } from './spec.ts';
import type { Subject } from './subject.ts';
import type { OutputCount } from './verdict.ts';

/** The name of the output that is not a topic. */
export const ROWS = '--ids-command';

export interface Input extends Case, Arrival {
  readonly number: number;
  /** Whether it is in a step, where the service has not committed it yet. */
  readonly isParked: boolean;
}

export const outputName = (name: string): string => (name === ROWS ? `the rows of ${ROWS}` : quoted(name));

export class Outputs {
  readonly names: readonly string[];
  /** It has no patterns until the run without faults has ended. */
  expectation = new Expectation([]);
  /** The inputs from which the patterns were learnt. */
  sample: readonly Input[] = [];
  hasComparedOrder = false;
  readonly #spec: CheckSpec;
  readonly #subject: Subject;
  readonly #account: Account;
  /** It gets each record once, and so does not compare their order. */
  readonly #comparison: Comparison;
  readonly #inputs: RecordData[] = [];
  readonly #records: Map<string, RecordData[]>;
  readonly #numbers: number[] = [];
  #rows: readonly string[] = [];

  /** Throws a TestkitError if an expression is not valid. */
  constructor(spec: CheckSpec, subject: Subject, account: Account) {
    this.#spec = spec;
    this.#subject = subject;
    this.#account = account;
    this.names = [...(subject.rows === null ? [] : [ROWS]), ...spec.delivery.to];
    this.#comparison = new Comparison(subject.cluster.session, spec.delivery);
    this.#records = new Map(spec.delivery.to.map((topic) => [topic, []]));
  }

  /** The named topics and the steps that get records without any fault. */
  get mainTopics(): string[] {
    return this.#account.withRole('output', 'step').flatMap(({ name, isOrdinary }) => (isOrdinary ? name : []));
  }

  /** Whether the user expects a named output to stay empty unless something fails. */
  isForFailures(name: string): boolean {
    return isDeadLetterName(name) || /retr(y|ies)/i.test(name) || this.#spec.deadLetterTopics?.includes(name) === true;
  }

  learn(sample: readonly Input[]): void {
    this.sample = sample;
    this.expectation = new Expectation(sample.map(({ copies }) => copies));
    this.#account.endRunWithoutFaults();
  }

  /** An example of a record that matches no input. */
  get unmatchedNote(): string | undefined {
    return this.#comparison.unmatchedNotes()[0];
  }

  /** Reads the new records, and returns every input that needs an output. `groups` must have been read before this call. */
  async match(rows: readonly string[], groups: readonly GroupDetails[]): Promise<Input[]> {
    const { feeder, numbers } = this.#subject;
    const [account, comparison] = [this.#account, this.#comparison];
    const records = await account.readNew();
    const inputs = new Set(feeder.newInputs(records));
    const own = records.filter((record) => !inputs.has(record));
    await comparison.readInputs(
      sourceOf(
        this.#inputs,
        [...inputs].map((record) => this.#withTextKey(record)),
      ),
    );
    for (const [topic, known] of this.#records) {
      const added = own.filter((record) => record.topic === topic).flatMap((record) => this.#asOutputs(record));
      await comparison.readOutputs(sourceOf(known, added));
    }

    const cases = comparison.cases();
    for (const { input } of cases.slice(this.#numbers.length)) this.#numbers.push(feeder.numberOf(input));
    account.add(own, groups, new Set(this.#numbers));
    this.#rows = feeder.redelivers ? rows : rows.map((row) => String(numbers.inText(row)[0] ?? row));
    const rowsById = Map.groupBy(this.#rows, idOfValue);

    // A dead letter or an audit record may have the ID elsewhere. If no output has it in its place, the user must say where it is.
    const matched = new Set(comparison.inputCounts().flatMap(([copies]) => [...copies.keys()]));
    const hasMatch = matched.size > 0 || cases.some(({ id }) => rowsById.has(id));
    const named = account.withRole('output');
    const byNumber = named.filter(({ name }) => !matched.has(name) && (hasMatch || this.isForFailures(name)));
    const deadLetters = account.withRole('dead-letters');
    const parked = account.parkedNumbers();
    return cases.map(({ id, input, outputs, outputCount, copies: compared }, index) => {
      const number = this.#numbers[index]!;
      let copies = rowsById.has(id) ? new Map([[ROWS, rowsById.get(id)!.length], ...compared]) : compared;
      for (const topic of named) {
        // A further record of an input may have a key of its own.
        const count = Math.max(1, topic.counts.get(number) ?? 0);
        const isThere = byNumber.includes(topic) ? topic.counts.has(number) : compared.has(topic.name);
        if (isThere && count > (compared.get(topic.name) ?? 0)) copies = new Map(copies).set(topic.name, count);
      }
      // A topic that was not named may only be a log of errors, so it never makes an input a repeated one.
      const deadLetter = deadLetters.find(({ counts }) => counts.has(number));
      if (deadLetter !== undefined && this.expectation.arrivalOf(copies).times === 0)
        copies = new Map(copies).set(deadLetter.name, 1);
      const { times, isOrdinary: fitsPattern } = this.expectation.arrivalOf(copies);
      const isOrdinary = fitsPattern && deadLetter === undefined;
      return { id, input, outputs, outputCount, number, copies, times, isOrdinary, isParked: parked.has(number) };
    });
  }

  /** Finds the repeated and the reordered ones among `inputs`. */
  async findings(inputs: readonly Input[]): Promise<Findings> {
    const comparison = new Comparison(this.#subject.cluster.session, this.#spec.delivery);
    await comparison.readInputs(sourceOf([], this.#inputs));
    await comparison.readIds(this.#rows);
    for (const records of this.#records.values()) await comparison.compareTopic(sourceOf([], records));
    this.hasComparedOrder = comparison.hasComparedOrder;
    const byId = new Map(inputs.map((each) => [each.id, each]));
    return comparison.findings((_, id) => byId.get(id) ?? { times: 1, isOrdinary: false });
  }

  counts(inputs: readonly Input[]): OutputCount[] {
    return [...new Set([...this.names, ...inputs.flatMap(({ copies }) => [...copies.keys()])])].map((name) => {
      const counts = inputs.flatMap(({ copies }) => copies.get(name) ?? []);
      const usual = this.expectation.countsIn(name).at(-1) ?? 1;
      return {
        name,
        records: counts.length,
        duplicates: counts.reduce((sum, count) => sum + Math.max(0, count - usual), 0),
      };
    });
  }

  /** The input of a feed command has no key that its output could keep, so by default its number may be anywhere. */
  #asOutputs(record: RecordData): RecordData[] {
    const { feeder, numbers } = this.#subject;
    const output = this.#withTextKey(record);
    const found = feeder.redelivers || this.#spec.delivery.outputId !== undefined ? [] : numbers.inRecord(output);
    return found.length === 0 ? [output] : found.map((number) => ({ ...output, key: Buffer.from(String(number)) }));
  }

  /** A key that fits `keyFormat` becomes its text, so that it matches the same ID in a field or a row. */
  #withTextKey(record: RecordData): RecordData {
    const { keyFormat } = this.#spec;
    const text = keyFormat && record.key && formatBinary(record.key, keyFormat);
    return text ? { ...record, key: Buffer.from(text) } : record;
  }
}

/** Returns a source of the records, and appends them to `known`. */
function sourceOf(known: RecordData[], records: readonly RecordData[]): Parameters<Comparison['readInputs']>[0] {
  const unread = [...records];
  for (const record of records) known.push(record);
  return {
    get isCaughtUp() {
      return unread.length === 0;
    },
    poll: async () => unread.splice(0),
  };
}
