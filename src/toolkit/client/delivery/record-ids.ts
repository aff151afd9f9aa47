/** Gives each record its ID. IDs are compared as text, so that the key "7" matches the JSON number 7. */
import { types } from 'node:util';
import { quoted } from '../../../base/phrases.ts';
import type { Steps } from '../../../base/steps.ts';
import type { RecordIdentity } from '../../public/delivery.ts';
import type { RecordData } from '../../public/records.ts';
import type { ClientSession } from '../client-session.ts';
import { Expression, Failure } from '../filter/expression.ts';
import { VariableLoader } from '../filter/variable-loader.ts';
import type { RecordDecoder } from '../schemas/record-decoder.ts';

/** A longer ID is replaced by its beginning and its digest, so that the memory for a record is bounded. */
const PLAIN_LENGTH_MAX = 80;
const PREFIX_LENGTH = 40;

export class RecordIds {
  readonly #header: string | undefined;
  readonly #computed: { expression: Expression; loader: VariableLoader } | undefined;

  /** Throws a TestkitError if the expression is not valid. */
  constructor({ clock }: ClientSession, decoder: RecordDecoder, identity: RecordIdentity = {}) {
    this.#header = identity.header;
    if (identity.expression === undefined) return;
    const expression = new Expression(identity.expression, 'record ID');
    this.#computed = { expression, loader: new VariableLoader([expression], decoder, clock) };
  }

  /** The steps need a budget from the decoder's `withLookups`. */
  *of(record: RecordData): Steps<string | Failure> {
    if (this.#computed !== undefined) {
      const value = this.#computed.expression.evaluate(yield* this.#computed.loader.load(record));
      // A substring would keep the whole text of its record in memory.
      if (typeof value === 'string') return idOfBytes(Buffer.from(value));
      return value instanceof Failure ? value : idOfValue(value);
    }
    if (this.#header === undefined) return record.key === null ? new Failure('it has no key') : idOfBytes(record.key);
    const bytes = record.rawHeaders.findLast(([name]) => name === this.#header)?.[1];
    return bytes ? idOfBytes(bytes) : new Failure(`it has no header ${quoted(this.#header)}`);
  }
}

export function idOfValue(value: unknown): string | Failure {
  if (typeof value === 'string') return bounded(value);
  if (typeof value === 'bigint') return String(value);
  if (types.isUint8Array(value)) return idOfBytes(Buffer.from(value));
  if (typeof value !== 'number') return new Failure(value === null ? 'it is null' : 'it is not a text or a number');
  return Math.abs(value) <= Number.MAX_SAFE_INTEGER ? String(value) : new Failure(`the number ${value} is not exact`);
}

export function idOfBytes(bytes: Buffer): string {
  const text = bytes.toString();
  const isText = !text.includes('\ufffd') || bytes.equals(Buffer.from(text));
  return bounded(isText ? text : `0x${bytes.toString('hex')}`);
}

export function shownId(id: string): string {
  return quoted(id.length > PLAIN_LENGTH_MAX ? `${id.slice(0, PREFIX_LENGTH)}…` : id);
}

function bounded(text: string): string {
  if (text.length <= PLAIN_LENGTH_MAX) return text;
  const digest = process.getBuiltinModule('node:crypto').createHash('sha256').update(text).digest('base64');
  return Buffer.from(text.slice(0, PREFIX_LENGTH) + digest).toString();
}
