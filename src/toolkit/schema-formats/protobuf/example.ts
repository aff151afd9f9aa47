import { DEPTH_MAX, EXAMPLE_VALUES_MAX } from '../parsed-schema.ts';
import type { Catalog } from './catalog.ts';
import { decodeRecord } from './decode-record.ts';
import { type Field, type FieldType, type MessageType, mapOf } from './linked-file.ts';
import { jsonFormOf } from './well-known.ts';

/** The example has the first field of each oneof, and omits the fields through which a message contains itself. */
export function protobufExample(catalog: Catalog, root: MessageType): string | undefined {
  return new ExampleWriter(catalog).textOf(root, []);
}

class ExampleWriter {
  readonly #catalog: Catalog;
  #valueCount = 0;

  constructor(catalog: Catalog) {
    this.#catalog = catalog;
  }

  textOf(type: FieldType, parents: readonly FieldType[]): string | undefined {
    if (++this.#valueCount > EXAMPLE_VALUES_MAX) return undefined;
    if (parents.length > DEPTH_MAX / 4 || parents.includes(type)) return undefined;

    if (type === 'string' || type === 'bytes') return '""';
    if (typeof type === 'string') return type === 'bool' ? 'false' : '0';
    if (type.kind === 'enum') return JSON.stringify(type.numbers.keys().next().value);
    if (jsonFormOf(type) !== null) {
      return type.fullName === 'google.protobuf.Value' ? '""' : decodeRecord(this.#catalog, type, Buffer.alloc(0));
    }
    return this.#messageText(type, parents);
  }

  #messageText(type: MessageType, parents: readonly FieldType[]): string | undefined {
    const members: string[] = [];
    const oneofs = new Set<string | null>();
    for (const field of type.fields.values()) {
      if (oneofs.has(field.oneof)) continue;

      const text = this.#fieldText(field, [...parents, type]);
      if (text === undefined && type.requiredFields.includes(field)) return undefined;
      if (text === undefined) continue;

      if (field.oneof !== null) oneofs.add(field.oneof);
      members.push(`${JSON.stringify(field.key)}:${text}`);
    }
    return `{${members.join(',')}}`;
  }

  #fieldText(field: Field, parents: readonly FieldType[]): string | undefined {
    const map = mapOf(field);
    const text = this.textOf((map?.value ?? field).type, parents);
    if (text === undefined) return undefined;

    if (map !== null) return `{"${map.key.type === 'string' ? 'key' : this.textOf(map.key.type, [])}":${text}}`;
    return field.isRepeated ? `[${text}]` : text;
  }
}
