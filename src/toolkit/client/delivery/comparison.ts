/** Streams the inputs and then the outputs of one check into a ledger. */
import { counted } from '../../../base/phrases.ts';
import { runTimeSliced, type SliceBudget, type Steps } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import type { DeliveryCheck } from '../../public/delivery.ts';
import { invalid } from '../../public/errors.ts';
import type { RecordData } from '../../public/records.ts';
import type { ClientSession } from '../client-session.ts';
import { Failure } from '../filter/expression.ts';
import { RecordMatcher } from '../filter/record-matcher.ts';
import { memoryOf } from '../records/read-topic.ts';
import type { Reader } from '../records/reader.ts';
import { RecordDecoder } from '../schemas/record-decoder.ts';
import type { Arrival, Copies } from './expectation.ts';
import { type Case, type Findings, ID_LIST, Ledger, placeName } from './ledger.ts';
import { idOfBytes, idOfValue, RecordIds, shownId } from './record-ids.ts';
import type { Place } from './record-path.ts';

type Source = Pick<Reader, 'isCaughtUp' | 'poll'>;

export class Comparison {
  readonly counts = { inputs: 0, excluded: 0, outputs: 0, unmatched: 0 };
  readonly #session: ClientSession;
  readonly #budget: SliceBudget;
  readonly #matcher: RecordMatcher;
  readonly #inputIds: RecordIds;
  readonly #outputIds: RecordIds;
  /** If the key is the ID, each key has one input, and there is no order to check. */
  readonly #keepsKeys: boolean;
  readonly #ledger = new Ledger();
  #firstUnmatched: string | null = null;

  /** Throws a TestkitError if an expression is not valid. */
  constructor(session: ClientSession, { filter, id, outputId = id }: DeliveryCheck) {
    const decoder = new RecordDecoder(session);
    this.#session = session;
    this.#budget = decoder.withLookups(timeSlices(session));
    this.#matcher = new RecordMatcher(session, { filter, decoder });
    this.#inputIds = new RecordIds(session, decoder, id);
    this.#outputIds = new RecordIds(session, decoder, outputId);
    this.#keepsKeys = id !== undefined;
  }

  readInputs(reader: Source): Promise<void> {
    return this.#read(reader, (records) => this.#addInputs(records));
  }

  readOutputs(reader: Source): Promise<void> {
    return this.#read(reader, (records) => this.#addOutputs(records));
  }

  /** Reads one whole topic, and compares its order. */
  async compareTopic(reader: Source): Promise<void> {
    await this.readOutputs(reader);
    await runTimeSliced(this.#ledger.endOutput(), this.#budget);
  }

  async readIds(ids: readonly unknown[]): Promise<void> {
    await runTimeSliced(this.#addIds(ids), this.#budget);
  }

  get hasComparedOrder(): boolean {
    return this.#ledger.hasComparedOrder;
  }

  inputCounts(): [Copies, number][] {
    return this.#ledger.inputCounts();
  }

  /** Returns every input that needs an output. */
  cases(): Case[] {
    return this.#ledger.cases();
  }

  async findings(arrivalOf: (copies: Copies, id: string) => Arrival): Promise<Findings> {
    return runTimeSliced(this.#ledger.findings(arrivalOf), this.#budget);
  }

  /** Records look lost if the outputs carry their IDs elsewhere, and an example shows that at a glance. */
  unmatchedNotes(): string[] {
    if (this.#firstUnmatched === null) return [];
    return [`${counted(this.counts.unmatched, 'output')} matched no input. ${this.#firstUnmatched}`];
  }

  async #read(reader: Source, add: (records: readonly RecordData[]) => Steps<void>): Promise<void> {
    while (!reader.isCaughtUp) {
      const records = await reader.poll();
      this.#session.onResultBytes?.(this.#ledger.memoryBytes + memoryOf(records));
      await runTimeSliced(add(records), this.#budget);
    }
  }

  *#addInputs(records: readonly RecordData[]): Steps<void> {
    for (const record of records) {
      if (yield* this.#matcher.matches(record)) this.#addInput(record, yield* this.#inputIds.of(record));
      else this.#exclude(record);
      yield;
    }
  }

  #addInput(record: RecordData, id: string | Failure): void {
    if (id instanceof Failure) {
      throw invalid(
        `The input at ${placeName(record)} has no ID: ${id.reason}. Identify the records by a header or an expression that all of them have, or exclude this one with a filter.`,
      );
    }
    this.#ledger.addInput(record, { id, key: this.#keepsKeys && record.key !== null ? idOfBytes(record.key) : null });
    this.counts.inputs++;
  }

  /** Elsewhere, a record on which a filter fails does not match. Here, a misspelled field would then hide a loss. */
  #exclude(record: RecordData): void {
    const [failure] = this.#matcher.failures.reasons;
    if (failure !== undefined) {
      throw invalid(
        `The filter failed on the input at ${placeName(record)}: ${failure.reason}. It must be true or false for every input, as has(value.total) && value.total > 10 is.`,
      );
    }
    this.counts.excluded++;
  }

  *#addOutputs(records: readonly RecordData[]): Steps<void> {
    for (const record of records) {
      this.#addOutput(record, yield* this.#outputIds.of(record));
      yield;
    }
  }

  *#addIds(ids: readonly unknown[]): Steps<void> {
    for (const [offset, value] of ids.entries()) {
      const id = idOfValue(value);
      if (id instanceof Failure) throw invalid(`ids[${offset}] is not an ID: ${id.reason}. Pass each ID as a string.`);
      this.#addOutput({ topic: ID_LIST.topic, partition: ID_LIST.partition, offset }, id);
      yield;
    }
    if (ids.length > 0) yield* this.#ledger.endOutput();
  }

  #addOutput(place: Place, id: string | Failure): void {
    this.counts.outputs++;
    if (typeof id === 'string' && this.#ledger.addOutput(place, id)) return;
    this.counts.unmatched++;
    this.#firstUnmatched ??= `The one at ${placeName(place)} has ${id instanceof Failure ? `no ID: ${id.reason}` : `the ID ${shownId(id)}`}.`;
  }
}
