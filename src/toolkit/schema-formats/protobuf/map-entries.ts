/** A map is a repeated message with a key and a value. `map<>` implies that message, and a descriptor declares it. */
import { SchemaError } from '../parsed-schema.ts';
import {
  booleanOption,
  defaultJsonName,
  emptyMessage,
  type FieldNode,
  isScalar,
  type MessageNode,
  word,
} from './proto-file.ts';

export function mapEntryName(fieldName: string): string {
  return `${defaultJsonName(`_${fieldName}`)}Entry`;
}

export function impliedEntry({ name, type }: FieldNode, key: string, fullName: string): MessageNode {
  if (!isMapKey(key)) {
    throw new SchemaError(`The keys of the map ${fullName} must be integers, bools or strings, not ${key}.`);
  }
  const common = { label: null, mapKey: null, options: [], group: null };
  return {
    ...emptyMessage(mapEntryName(name)),
    options: [{ path: ['map_entry'], value: word('true') }],
    fields: [
      { ...common, type: key, name: 'key', number: 1 },
      { ...common, type, name: 'value', number: 2 },
    ],
  };
}

function isMapKey(type: string): boolean {
  return isScalar(type) && type !== 'float' && type !== 'double' && type !== 'bytes';
}

/** A message that has the option but not the fields of an entry is an ordinary one. */
export function isMapEntry({ options, fields, oneofs }: MessageNode): boolean {
  if (booleanOption(options, 'map_entry') !== true || fields.length !== 2 || oneofs.length > 0) return false;
  const isPlain = fields.every(({ label, mapKey, group }) => label !== 'repeated' && mapKey === null && group === null);
  return (
    isPlain &&
    fields.some(({ number, type }) => number === 1 && isMapKey(type)) &&
    fields.some(({ number }) => number === 2)
  );
}
