/** Encodes ProtoJSON. Fields are written in the order of their numbers, as Protobuf's own libraries write them. */
import type { BinaryWriter } from '@bufbuild/protobuf/wire';
import { closestName } from '../../../base/closest-name.ts';
import { quoted, shortened } from '../../../base/phrases.ts';
import type { Json, JsonObject } from '../../json/exact-json.ts';
import { isObject } from '../native-values.ts';
import { ValueError } from '../parsed-schema.ts';
import { BYTES_MEMBER, bytesInValue } from './any-bytes.ts';
import type { Catalog } from './catalog.ts';
import { mismatch, NULL_VALUE, scalarOfJson } from './json-scalars.ts';
import { wire } from './library.ts';
import { type Field, isMessage, type MessageType, mapOf, typeNameOf } from './linked-file.ts';
import { jsonFormOf, objectOfForm } from './well-known.ts';
import {
  bufferOf,
  checkDepth,
  checkRequired,
  FieldReader,
  isZero,
  rethrowAt,
  UNKNOWN_MEMBER,
  type WireValue,
  writeMessage,
  writeScalars,
} from './wire-fields.ts';

/** A writer keeps its buffer, so that of a larger record is not reused. */
const REUSED_BYTES_MAX = 64 * 1024;

/** Growing a new writer's buffer costs more than encoding a small record. */
let idleWriter: BinaryWriter | undefined;

/** Throws a ValueError. */
export function encodeRecord(catalog: Catalog, type: MessageType, value: Json, depth = 0): Buffer {
  const writer = idleWriter ?? new (wire().BinaryWriter)();
  idleWriter = undefined;
  new Encoder(catalog, writer).message(type, value, depth);
  const bytes = bufferOf(writer.finish());
  if (bytes.length <= REUSED_BYTES_MAX) idleWriter = writer;
  return bytes;
}

class Encoder {
  readonly #catalog: Catalog;
  readonly #writer: BinaryWriter;

  constructor(catalog: Catalog, writer: BinaryWriter) {
    this.#catalog = catalog;
    this.#writer = writer;
  }

  message(type: MessageType, value: Json, depth: number): void {
    checkDepth(depth);
    const form = jsonFormOf(type);
    const object = form === null || form === 'any' ? value : objectOfForm(form, type, value);
    if (!isObject(object)) throw mismatch(`an object (${type.fullName})`, value);
    if (form === 'any') {
      this.#any(type, object, depth);
      return;
    }
    for (const [field, name] of this.#presentFields(type, object)) {
      try {
        this.#field(field, object.get(name) ?? null, depth);
      } catch (error) {
        // The field of a special form does not appear in the JSON.
        rethrowAt(object === value ? `.${name}` : '', error);
      }
    }
    if (object.has(UNKNOWN_MEMBER)) this.#unknownFields(type, bytesOf(object, UNKNOWN_MEMBER) as Uint8Array);
  }

  /** The fields may come from another schema, in which their numbers had another meaning. */
  #unknownFields(type: MessageType, bytes: Uint8Array): void {
    try {
      const [field] = new FieldReader(this.#catalog).read(type, [bytes]).keys();
      if (field !== undefined) {
        const remedy = `Remove "${UNKNOWN_MEMBER}", and set that field if you mean it`;
        throw new ValueError('', `has the number ${field.number}, which is ${field.key} in this schema. ${remedy}`);
      }
    } catch (error) {
      rethrowAt(`.${UNKNOWN_MEMBER}`, error);
    }
    this.#writer.raw(bytes);
  }

  /** Returns each field with the name under which the object has it. */
  #presentFields(type: MessageType, object: JsonObject): Iterable<[Field, string]> {
    const names = new Map<Field, string>();
    let oneofs: Map<string, string> | undefined;
    let lastNumber = 0;
    let isSorted = true;
    for (const [name, value] of object) {
      if (name === UNKNOWN_MEMBER) continue;
      const field = this.#catalog.fieldNamed(type, name) ?? type.fieldsByJsonName.get(name);
      if (field === undefined) throw unknownField(type, name);
      if (value === null && !takesNull(field)) continue;
      if (field.extendee === null && type.fields.get(field.number) !== field) {
        throw new ValueError(
          `.${name}`,
          `cannot be written, because a later field also has the number ${field.number}`,
        );
      }
      if (names.has(field)) throw new ValueError(`.${name}`, `is the same field as ${names.get(field)}`);
      names.set(field, name);
      isSorted &&= field.number > lastNumber;
      lastNumber = field.number;
      if (field.oneof === null) continue;
      oneofs ??= new Map();
      if (oneofs.has(field.oneof)) {
        throw new ValueError(
          `.${name}`,
          `cannot be set together with ${oneofs.get(field.oneof)}, because both are in the oneof ${field.oneof}`,
        );
      }
      oneofs.set(field.oneof, name);
    }
    checkRequired(type, names);
    return isSorted ? names : [...names].sort(([a], [b]) => a.number - b.number);
  }

  #any(any: MessageType, object: JsonObject, depth: number): void {
    if (object.size === 0) return;
    const url = object.get('@type');
    if (typeof url !== 'string')
      throw new ValueError('.@type', 'must be a type URL such as "type.googleapis.com/shop.Order"');
    const members = new Map(object);
    members.delete('@type');
    const bytes = this.#content(url, members, depth + 1);
    writeScalars(this.#writer, any.fields.get(1)!, [url]);
    if (!isZero(bytes)) writeScalars(this.#writer, any.fields.get(2)!, [bytes]);
  }

  /** `members` are those of an Any, without "@type". */
  #content(url: string, members: JsonObject, depth: number): WireValue {
    const refusal = (problem: string): ValueError => new ValueError('', `has the type ${quoted(url)}, ${problem}`);
    if (members.has(BYTES_MEMBER)) {
      if (members.size > 1) throw refusal(`whose bytes are in "${BYTES_MEMBER}", so it cannot have other members`);
      return bytesOf(members, BYTES_MEMBER);
    }

    const type = this.#catalog.message(url.slice(url.lastIndexOf('/') + 1));
    const hasOnlyValue = members.size === 1 && members.has('value');
    if (type === undefined) {
      if (hasOnlyValue && typeof members.get('value') === 'string') return bytesOf(members, 'value');
      const remedy = `Register the type, or give its bytes in "${BYTES_MEMBER}"`;
      throw refusal(`which is not in the schema, its imports or another subject that you may read. ${remedy}`);
    }
    const hasOwnForm = jsonFormOf(type) !== null;
    if (hasOwnForm && !hasOnlyValue)
      throw refusal('which has a JSON form of its own, so that form must be the only other member, "value"');
    const encode = (): Buffer => {
      try {
        return encodeRecord(this.#catalog, type, hasOwnForm ? members.get('value')! : members, depth);
      } catch (error) {
        rethrowAt(hasOwnForm ? '.value' : '', error);
      }
    };
    if (!hasOnlyValue || this.#catalog.has(type.fullName)) return encode();

    // In a stored seed, "value" may hold the bytes. It is refused only if it has two different meanings.
    const takesValue = hasOwnForm || this.#catalog.fieldNamed(type, 'value') || type.fieldsByJsonName.has('value');
    if (!takesValue) return bytesOf(members, 'value');
    const bytes = bytesInValue(this.#catalog, type, members.get('value'));
    if (bytes === null) return encode();
    let asField: Buffer;
    try {
      asField = encode();
    } catch (error) {
      if (error instanceof ValueError) return bytes;
      throw error;
    }
    if (asField.equals(bytes)) return bytes;
    const fieldForm = `"${BYTES_MEMBER}": ${JSON.stringify(asField.toString('base64'))}`;
    const remedy = `For the bytes, rename it to "${BYTES_MEMBER}". For the field, replace it with ${fieldForm}`;
    throw refusal(`and its "value" can be that type's field or the whole message in base64. ${remedy}`);
  }

  #field(field: Field, value: Json, depth: number): void {
    const map = mapOf(field);
    if (map !== null) {
      if (!isObject(value)) throw mismatch('an object (a map)', value);
      for (const [name, item] of value) {
        try {
          writeMessage(this.#writer, field, () => {
            this.#value(
              map.key,
              map.key.type === 'bool' && /^(true|false)$/.test(name) ? name === 'true' : name,
              depth,
              true,
            );
            this.#value(map.value, item, depth, true);
          });
        } catch (error) {
          rethrowAt(`[${quoted(name)}]`, error);
        }
      }
    } else if (field.isRepeated) this.#list(field, value, depth);
    else this.#value(field, value, depth, field.hasPresence);
  }

  #list(field: Field, items: Json, depth: number): void {
    if (!Array.isArray(items)) throw mismatch('an array', items);
    const scalars: WireValue[] = [];
    items.forEach((item, index) => {
      try {
        if (isMessage(field.type)) this.#value(field, item, depth, true);
        else scalars.push(scalarOfJson(field.type, item));
      } catch (error) {
        rethrowAt(`[${index}]`, error);
      }
    });
    writeScalars(this.#writer, field, scalars);
  }

  #value(field: Field, value: Json, depth: number, writesZero: boolean): void {
    const { type } = field;
    if (isMessage(type)) writeMessage(this.#writer, field, () => this.message(type, value, depth + 1));
    else {
      const scalar = scalarOfJson(type, value);
      if (writesZero || !isZero(scalar)) writeScalars(this.#writer, field, [scalar]);
    }
  }
}

function bytesOf(members: JsonObject, name: string): WireValue {
  try {
    return scalarOfJson('bytes', members.get(name)!);
  } catch (error) {
    rethrowAt(`.${name}`, error);
  }
}

/** For any other field, null means that it is absent. */
function takesNull({ type, isRepeated }: Field): boolean {
  return !isRepeated && (isMessage(type) ? jsonFormOf(type) === 'value' : typeNameOf(type) === NULL_VALUE);
}

function unknownField(type: MessageType, name: string): ValueError {
  const similar = closestName(
    shortened(name),
    Array.from(type.fields.values(), ({ key }) => key),
  );
  const hint = similar === null ? '' : `; the closest is ${quoted(similar)}`;
  return new ValueError(
    /^\w{1,100}$/.test(name) ? `.${name}` : `[${quoted(name)}]`,
    `is not a field of ${type.fullName}${hint}`,
  );
}
