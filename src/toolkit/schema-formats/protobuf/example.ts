import { DEPTH_MAX, EXAMPLE_VALUES_MAX } from '../parsed-schema.ts';
import type { Catalog } from './catalog.ts';
import { decodeRecord } from './decode-record.ts';
import { type FieldType, type MessageType, mapOf } from './linked-file.ts';
import { jsonFormOf } from './well-known.ts';

/** The example has the first field of each oneof, and omits the fields through which a message contains itself. */
export function protobufExample(catalog: Catalog, root: MessageType): string | undefined {
  let count = 0;
  const textOf = (type: FieldType, parents: readonly FieldType[]): string | undefined => {
    if (++count > EXAMPLE_VALUES_MAX || parents.length > DEPTH_MAX / 4 || parents.includes(type)) return undefined;
    if (type === 'string' || type === 'bytes') return '""';
    if (typeof type === 'string') return type === 'bool' ? 'false' : '0';
    if (type.kind === 'enum') return JSON.stringify(type.numbers.keys().next().value);
    if (jsonFormOf(type) !== null) {
      return type.fullName === 'google.protobuf.Value' ? '""' : decodeRecord(catalog, type, Buffer.alloc(0));
    }
    const members: string[] = [];
    const oneofs = new Set<string | null>();
    for (const field of type.fields.values()) {
      if (oneofs.has(field.oneof)) continue;
      const map = mapOf(field);
      let text = textOf((map?.value ?? field).type, [...parents, type]);
      if (text === undefined && type.requiredFields.includes(field)) return undefined;
      if (text === undefined) continue;
      if (map !== null) text = `{"${map.key.type === 'string' ? 'key' : textOf(map.key.type, [])}":${text}}`;
      else if (field.isRepeated) text = `[${text}]`;
      if (field.oneof !== null) oneofs.add(field.oneof);
      members.push(`${JSON.stringify(field.key)}:${text}`);
    }
    return `{${members.join(',')}}`;
  };
  return textOf(root, []);
}
