/** A record as an expression sees it. Each variable is converted when the expression first reads it. */
import { isUtf8 } from 'node:buffer';
import type { Steps } from '../../../base/steps.ts';
import { assertJson, JsonLimitError, JsonSyntaxError } from '../../json/json-reader.ts';
import { parseDecodedJson } from '../../public/decoded-json.ts';
import type { RecordData } from '../../public/records.ts';
import type { DecodedFields } from '../../public/schemas.ts';
import { recordSize } from '../records/fetched-batches.ts';
import { decodedLength } from '../schemas/record-decoder.ts';
import type { RecordField } from '../schemas/schema-ids.ts';
import { NANOS, Timestamp } from './times.ts';
import { EvaluationFailure } from './values.ts';

const MIB = 1024 * 1024;
export const FIELD_BYTES_MAX = 16 * MIB;
export const JSON_LIMITS = { depthMax: 1000, valuesMax: 200_000 } as const;
/** JSON.parse cannot be paused or limited, so a larger record is measured first. */
const UNCHECKED_BYTES_MAX = 128 * 1024;
/** A stored `123` stays text, so that `key.startsWith("1")` works on every key. */
const DOCUMENT_START = /^\s*[{[]/;

export class RecordVariables {
  /** The size of the record and of its decoded text. */
  readonly size: number;
  /** The record before the CLI's formats replaced its data with text. */
  readonly stored: RecordData;
  /** The reason why a result of false cannot be trusted, such as a value that was read without its schema. */
  doubt: string | undefined;
  readonly #record: RecordData;
  readonly #decoded: DecodedFields;
  readonly #nowMs: () => number;
  #parse: (text: string) => unknown = JSON.parse;
  #exceededLimits: { [Field in RecordField]?: string } | undefined;
  #key: unknown;
  #value: unknown;
  #keyText: string | null | undefined;
  #valueText: string | null | undefined;
  #headers: Map<string, unknown> | undefined;
  #storedHeaders: Map<string, Buffer | null> | undefined;

  constructor(record: RecordData & { readonly stored?: RecordData }, decoded: DecodedFields, nowMs: () => number) {
    this.stored = record.stored ?? record;
    this.#record = record;
    this.#decoded = decoded;
    this.#nowMs = nowMs;
    this.size = recordSize(record) + decodedLength(decoded);
  }

  get key(): unknown {
    if (this.#key === undefined) this.#key = this.#content('key', this.keyText);
    return this.#key;
  }

  get value(): unknown {
    if (this.#value === undefined) this.#value = this.#content('value', this.valueText);
    return this.#value;
  }

  get keyText(): string | null {
    this.#keyText ??= this.#text('key');
    return this.#keyText;
  }

  get valueText(): string | null {
    this.#valueText ??= this.#text('value');
    return this.#valueText;
  }

  get headers(): Map<string, unknown> {
    if (this.#headers !== undefined) return this.#headers;
    this.#headers = new Map();
    for (const [name, bytes] of this.#record.rawHeaders) {
      const isText = bytes !== null && bytes.length <= FIELD_BYTES_MAX && isUtf8(bytes);
      this.#headers.set(name, isText ? bytes.toString() : bytes);
    }
    return this.#headers;
  }

  get storedHeaders(): Map<string, Buffer | null> {
    this.#storedHeaders ??= new Map(this.stored.rawHeaders);
    return this.#storedHeaders;
  }

  get topic(): string {
    return this.#record.topic;
  }

  get partition(): bigint {
    return BigInt(this.#record.partition);
  }

  get offset(): bigint {
    return BigInt(this.#record.offset);
  }

  get timestamp(): bigint {
    return this.#record.exactTimestamp ?? BigInt(this.#record.timestamp);
  }

  get time(): Timestamp {
    const time = new Date(this.#record.timestamp);
    if (Number.isNaN(time.getTime())) throw new EvaluationFailure('the timestamp is too large for a time');
    return new Timestamp(this.timestamp * NANOS.ms);
  }

  get now(): Timestamp {
    return new Timestamp(BigInt(Math.floor(this.#nowMs())) * NANOS.ms);
  }

  isNull(field: RecordField): boolean {
    return this.#record[field] === null || this.#decodedJson(field) === 'null';
  }

  /** Whether `checkLimits` must run before a key or a value is parsed. */
  get isLarge(): boolean {
    return this.size > UNCHECKED_BYTES_MAX;
  }

  *checkLimits(field: RecordField): Steps<void> {
    const content = this.#decodedJson(field) ?? this.#record[field];
    if (content === null || content.length > FIELD_BYTES_MAX) return;
    try {
      yield* assertJson(Buffer.from(content.toString().trimStart()), JSON_LIMITS);
    } catch (error) {
      if (error instanceof JsonLimitError) this.#exceededLimits = { ...this.#exceededLimits, [field]: error.message };
      else if (!(error instanceof JsonSyntaxError)) throw error;
    }
  }

  /** Makes each JSON integer beyond 2^53 an int instead of a double. Returns false if they are exact already. */
  switchToExactIntegers(): boolean {
    if (this.#parse === parseDecodedJson) return false;
    this.#parse = parseDecodedJson;
    this.#key = undefined;
    this.#value = undefined;
    return true;
  }

  /** Explains a missing field by the kind of the key or the value. Returns null for a document. */
  whyNoFields(variable: RecordField): string | null {
    const content = variable === 'key' ? this.#key : this.#value;
    if (content === null) return `the ${variable} is null`;
    if (typeof content === 'object' && !ArrayBuffer.isView(content)) return null;
    return this.#decoded[`${variable}Error`] ?? `the ${variable} is not a JSON object`;
  }

  #decodedJson(field: RecordField): string | undefined {
    return field === 'key' ? this.#decoded.decodedKeyJson : this.#decoded.decodedValueJson;
  }

  #text(field: RecordField): string | null {
    const error = field === 'key' ? 'keyError' : 'valueError';
    this.doubt ??= this.#decoded[error] ?? this.#record[error];
    const content = this.#decodedJson(field) ?? this.#record[field];
    if (content === null || content.length <= FIELD_BYTES_MAX) return content?.toString() ?? null;
    throw new EvaluationFailure(`the ${field} has more than ${FIELD_BYTES_MAX / MIB} MiB, which is the limit`);
  }

  #content(field: RecordField, text: string | null): unknown {
    if (text === null) return null;
    const limit = this.#exceededLimits?.[field];
    if (limit !== undefined) throw new EvaluationFailure(`the ${field} has ${limit}, which is the limit`);
    if (this.#decodedJson(field) !== undefined || DOCUMENT_START.test(text)) {
      try {
        // Trimming also removes a byte order mark.
        return this.#parse(text.trimStart());
      } catch {
        // It only begins like JSON.
      }
    }
    const bytes = this.#record[field]!;
    return isUtf8(bytes) ? text : bytes;
  }
}
