import type { Field, Fields, Type } from './schema.ts';

const NO_BYTES = Buffer.alloc(0);
const ZERO_UUID_TEXT = 'AAAAAAAAAAAAAAAAAAAAAA';

/**
 * Returns a field's default value. Decoding uses the default if the field does not exist in the message version.
 * Encoding uses the default if the caller omits the field.
 */
export function defaultOf(field: Field): unknown {
  return field.options.default !== undefined ? field.options.default : defaultOfType(field.type);
}

function defaultOfType(type: Type): unknown {
  switch (type.kind) {
    case 'bool':
      return false;
    case 'string':
      return '';
    case 'uuid':
      return ZERO_UUID_TEXT;
    case 'bytes':
      return NO_BYTES;
    case 'records':
      return null;
    case 'array':
      return [];
    case 'struct':
      return defaultStruct(type.fields);
    default:
      return 0;
  }
}

function defaultStruct(fields: Fields): object {
  return Object.fromEntries(Object.entries(fields).map(([name, field]) => [name, defaultOf(field)]));
}

/** Whether `value` is equivalent to omitting the field. */
export function isDefault(field: Field, value: unknown): boolean {
  // A struct is compared field by field, to avoid building its default value.
  const expected = field.type.kind === 'struct' ? field.options.default : defaultOf(field);
  if (value === expected) return true;
  if (value === null || expected === null) return false;
  switch (field.type.kind) {
    case 'array':
      return (value as readonly unknown[]).length === 0;
    case 'bytes':
      return (value as Buffer).length === 0;
    case 'struct': {
      const struct = value as Record<string, unknown>;
      if ((struct['unknownTaggedFields'] as readonly unknown[] | undefined)?.length) return false;
      return Object.entries(field.type.fields).every(
        ([name, inner]) => struct[name] === undefined || isDefault(inner, struct[name]),
      );
    }
    default:
      return false;
  }
}
