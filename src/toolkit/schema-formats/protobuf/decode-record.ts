/** Converts an encoded message to ProtoJSON, with the field names of the .proto file and implicit defaults written out. */
import { quoted } from '../../../base/phrases.ts';
import { DECODED_LENGTH_MAX, type DecodeOptions, SchemaError, ValueError } from '../parsed-schema.ts';
import { BYTES_MEMBER, bytesInValue } from './any-bytes.ts';
import type { Catalog } from './catalog.ts';
import { scalarJson } from './json-scalars.ts';
import { type Field, type FieldType, isMessage, type MessageType, mapOf } from './linked-file.ts';
import { jsonFormOf, stringOfMessage } from './well-known.ts';
import {
  checkDepth,
  checkRequired,
  FieldReader,
  rethrowAt,
  UNKNOWN_MEMBER,
  type WireValue,
  zeroOf,
} from './wire-fields.ts';

/** A failed expansion costs an exception, so after this many, the rest of a record's Any fields stay in base64. */
const FAILED_EXPANSIONS_MAX = 100;

/** Throws a ValueError. */
export function decodeRecord(
  catalog: Catalog,
  type: MessageType,
  payload: Uint8Array,
  { omitsUnknownFields = false }: DecodeOptions = {},
): string {
  const decoder = new Decoder(catalog, FAILED_EXPANSIONS_MAX, omitsUnknownFields);
  try {
    return decoder.decode(type, payload);
  } catch (error) {
    if (!(error instanceof ValueError && decoder.hasExpanded)) throw error;
    // The expansions may have used up the record's limit on length or on values.
    return new Decoder(catalog, 0, omitsUnknownFields).decode(type, payload);
  }
}

class Decoder {
  hasExpanded = false;
  readonly #catalog: Catalog;
  readonly #reader: FieldReader;
  readonly #omitsUnknownFields: boolean;
  readonly #parts: string[] = [];
  /** Includes the text of failed expansions, so that the limit also bounds the work. */
  #length = 0;
  #failuresLeft: number;

  constructor(catalog: Catalog, failuresMax: number, omitsUnknownFields: boolean) {
    this.#omitsUnknownFields = omitsUnknownFields;
    this.#failuresLeft = failuresMax;
    this.#catalog = catalog;
    this.#reader = new FieldReader(catalog);
  }

  decode(type: MessageType, payload: Uint8Array): string {
    this.#message(type, [payload], 0);
    return this.#parts.join('');
  }

  #write(text: string): void {
    this.#parts.push(text);
    this.#length += text.length;
    if (this.#length > DECODED_LENGTH_MAX) {
      throw new ValueError('', `makes the decoded record longer than ${DECODED_LENGTH_MAX} characters`);
    }
  }

  #message(type: MessageType, parts: readonly WireValue[], depth: number): void {
    checkDepth(depth);
    const form = jsonFormOf(type);
    if (form === null) {
      this.#object(type, parts, depth);
      return;
    }
    const fields = this.#reader.read(type, parts);
    const valuesOf = (number: number) => fields.get(type.fields.get(number)!) ?? [];
    if (form === 'any') this.#any(`${valuesOf(1).at(-1) ?? ''}`, valuesOf(2).slice(-1), depth);
    else if (form === 'wrapper') this.#field(type.fields.get(1)!, valuesOf(1), depth);
    else if (form === 'value') {
      const [kind] = fields;
      if (kind === undefined) this.#write('null');
      else this.#field(kind[0], kind[1], depth);
    } else {
      const text = stringOfMessage(form, valuesOf);
      if (text === null) this.#object(type, parts, depth);
      else this.#write(`"${text}"`);
    }
  }

  /** `firstMember` is JSON text that precedes the fields. */
  #object(type: MessageType, parts: readonly WireValue[], depth: number, firstMember = ''): void {
    const unknown: Uint8Array[] = [];
    const fields = this.#reader.read(type, parts, this.#omitsUnknownFields ? undefined : unknown);
    checkRequired(type, fields);
    for (const field of type.implicitFields) if (!fields.has(field)) fields.set(field, []);
    this.#write(`{${firstMember}`);
    let separator = firstMember === '' ? '' : ',';
    for (const field of [...fields.keys()].sort((a, b) => a.number - b.number)) {
      try {
        this.#write(`${separator}"${field.key}":`);
        this.#field(field, fields.get(field)!, depth);
      } catch (error) {
        rethrowAt(`.${field.key}`, error);
      }
      separator = ',';
    }
    if (unknown.length > 0)
      this.#write(`${separator}"${UNKNOWN_MEMBER}":${scalarJson('bytes', Buffer.concat(unknown))}`);
    this.#write('}');
  }

  #any(url: string, parts: readonly WireValue[], depth: number): void {
    if (url === '' && parts.length === 0) {
      this.#write('{}');
      return;
    }
    const [start, { skippedCount }] = [this.#parts.length, this.#reader];
    try {
      if (this.#failuresLeft > 0 && this.#expand(url, parts, depth)) return;
    } catch (error) {
      if (!(error instanceof ValueError || error instanceof SchemaError)) throw error;
      this.#failuresLeft--;
    }
    this.#parts.length = start;
    this.#reader.skippedCount = skippedCount;
    this.#write(`{"@type":${JSON.stringify(url)},"${BYTES_MEMBER}":`);
    this.#value('bytes', parts, depth);
    this.#write('}');
  }

  /** Writes the JSON form of an Any. Returns false if it has none, or if that form would not encode to the same message. */
  #expand(url: string, parts: readonly WireValue[], depth: number): boolean {
    const type = this.#catalog.message(url.slice(url.lastIndexOf('/') + 1));
    if (type === undefined) return false;
    this.hasExpanded = true;

    const [start, { skippedCount }] = [this.#parts.length, this.#reader];
    const typeMember = `"@type":${JSON.stringify(url)}`;
    if (jsonFormOf(type) === null) {
      checkDepth(depth + 1);
      this.#object(type, parts, depth + 1, typeMember);
    } else {
      this.#write(`{${typeMember}`);
      this.#write(',"value":');
      this.#value(type, parts, depth);
      this.#write('}');
    }
    if (this.#catalog.has(type.fullName)) return true;

    // The record was not written with the other subject's schema, which may therefore lack some of its fields.
    if (this.#reader.skippedCount > skippedCount) return false;
    const [, member, json, end] = this.#parts.slice(start, start + 4);
    if (member !== ',"value":' || end !== '}' || !json!.startsWith('"')) return true;
    const misread = bytesInValue(this.#catalog, type, json!.slice(1, -1));
    return misread === null || misread.equals((parts[0] ?? zeroOf('bytes')) as Uint8Array);
  }

  #field(field: Field, values: readonly WireValue[], depth: number): void {
    const map = mapOf(field);
    if (map !== null) this.#map(map, values, depth);
    else if (field.isRepeated) this.#list(field.type, values, depth);
    else this.#value(field.type, values, depth);
  }

  #list(type: FieldType, values: readonly WireValue[], depth: number): void {
    this.#write('[');
    values.forEach((value, index) => {
      try {
        if (index > 0) this.#write(',');
        this.#value(type, [value], depth);
      } catch (error) {
        rethrowAt(`[${index}]`, error);
      }
    });
    this.#write(']');
  }

  #map(
    { entry, key, value }: NonNullable<ReturnType<typeof mapOf>>,
    encoded: readonly WireValue[],
    depth: number,
  ): void {
    // The last entry with a key replaces the earlier ones.
    const entries = new Map<string, readonly WireValue[]>();
    for (const part of encoded) {
      const fields = this.#reader.read(entry, [part]);
      entries.set(
        `${fields.get(key)?.at(-1) ?? (isMessage(key.type) ? '' : zeroOf(key.type))}`,
        fields.get(value) ?? [],
      );
    }
    this.#write('{');
    let separator = '';
    for (const [name, values] of entries) {
      try {
        this.#write(`${separator}${JSON.stringify(name)}:`);
        this.#value(value.type, values, depth);
      } catch (error) {
        rethrowAt(`[${quoted(name)}]`, error);
      }
      separator = ',';
    }
    this.#write('}');
  }

  #value(type: FieldType, occurrences: readonly WireValue[], depth: number): void {
    if (isMessage(type)) this.#message(type, occurrences, depth + 1);
    else this.#write(scalarJson(type, occurrences.at(-1) ?? zeroOf(type)));
  }
}
