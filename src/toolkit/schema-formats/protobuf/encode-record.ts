/** Encodes ProtoJSON. Fields are written in the order of their numbers, as Protobuf's own libraries write them. */
import type { BinaryWriter } from '@bufbuild/protobuf/wire';
import { closestName } from '../../../base/closest-name.ts';
import { quoted, shortened } from '../../../base/phrases.ts';
import type { Json, JsonObject } from '../../json/exact-json.ts';
import { NativeBytes } from '../native-values.ts';
import { ValueError } from '../parsed-schema.ts';
import { type Catalog, ExpandingCatalog } from './catalog.ts';
import { mismatch, NULL_VALUE, scalarOfJson } from './json-scalars.ts';
import { wire } from './library.ts';
import { type Field, isMessage, type MessageType, mapOf, typeNameOf } from './linked-file.ts';
import { jsonFormOf, objectOfForm } from './well-known.ts';
import {
  bufferOf,
  checkDepth,
  checkRequired,
  isZero,
  rethrowAt,
  type WireValue,
  writeMessage,
  writeScalars,
} from './wire-fields.ts';

/** Throws a ValueError. */
export function encodeRecord(catalog: Catalog, type: MessageType, value: Json): Buffer {
  return new Encoder(catalog).encode(type, value, 0);
}

class Encoder {
  readonly #catalog: Catalog;
  readonly #writer: BinaryWriter = new (wire().BinaryWriter)();

  constructor(catalog: Catalog) {
    this.#catalog = catalog;
  }

  encode(type: MessageType, value: Json, depth: number): Buffer {
    this.#message(type, value, depth);
    return bufferOf(this.#writer.finish());
  }

  #message(type: MessageType, value: Json, depth: number): void {
    checkDepth(depth);
    const form = jsonFormOf(type);
    const object = form === null || form === 'any' ? value : objectOfForm(form, type, value);
    if (!(object instanceof Map) || object instanceof NativeBytes)
      throw mismatch(`an object (${type.fullName})`, value);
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
  }

  /** Returns each field with the name under which the object has it. */
  #presentFields(type: MessageType, object: JsonObject): [Field, string][] {
    const names = new Map<Field, string>();
    const oneofs = new Map<string, string>();
    for (const [name, value] of object) {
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
      if (field.oneof === null) continue;
      if (oneofs.has(field.oneof)) {
        throw new ValueError(
          `.${name}`,
          `cannot be set together with ${oneofs.get(field.oneof)}, because both are in the oneof ${field.oneof}`,
        );
      }
      oneofs.set(field.oneof, name);
    }
    checkRequired(type, names);
    return [...names].sort(([a], [b]) => a.number - b.number);
  }

  #any(any: MessageType, object: JsonObject, depth: number): void {
    if (object.size === 0) return;
    const url = object.get('@type');
    if (typeof url !== 'string')
      throw new ValueError('.@type', 'must be a type URL such as "type.googleapis.com/shop.Order"');
    const members = new Map(object);
    members.delete('@type');
    const type = this.#contentType(url, members);
    let bytes: WireValue;
    if (type !== undefined && jsonFormOf(type) === null)
      bytes = new Encoder(this.#catalog).encode(type, members, depth + 1);
    else {
      const value = members.get('value');
      if (value === undefined || members.size > 1) {
        const search =
          this.#catalog instanceof ExpandingCatalog
            ? 'No subject that you may read declares it either'
            : 'To look for it in the other subjects, use --expand-any or expandAny';
        const reason =
          type === undefined
            ? 'is not in the schema or its imports, so its bytes in base64'
            : 'has a JSON form of its own, so that form';
        const problem = `has the type ${quoted(url)}, which ${reason} must be the only other member, "value"`;
        throw new ValueError('', type === undefined ? `${problem}. ${search}` : problem);
      }
      try {
        bytes =
          type === undefined ? scalarOfJson('bytes', value) : new Encoder(this.#catalog).encode(type, value, depth + 1);
      } catch (error) {
        rethrowAt('.value', error);
      }
    }
    writeScalars(this.#writer, any.fields.get(1)!, [url]);
    if (!isZero(bytes)) writeScalars(this.#writer, any.fields.get(2)!, [bytes]);
  }

  /** Returns undefined for base64, which a type of another subject also takes unless it has a field named `value`. */
  #contentType(url: string, members: JsonObject): MessageType | undefined {
    const type = this.#catalog.message(url.slice(url.lastIndexOf('/') + 1));
    if (type === undefined || this.#catalog.has(type.fullName) || members.size > 1 || !members.has('value'))
      return type;
    return this.#catalog.fieldNamed(type, 'value') || type.fieldsByJsonName.has('value') ? type : undefined;
  }

  #field(field: Field, value: Json, depth: number): void {
    const map = mapOf(field);
    if (map !== null) {
      if (!(value instanceof Map) || value instanceof NativeBytes) throw mismatch('an object (a map)', value);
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
    if (isMessage(type)) writeMessage(this.#writer, field, () => this.#message(type, value, depth + 1));
    else {
      const scalar = scalarOfJson(type, value);
      if (writesZero || !isZero(scalar)) writeScalars(this.#writer, field, [scalar]);
    }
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
