/** An Any that has no JSON form is `{"@type": "…", "@base64": "…"}`. No field can have that name. */
import { ValueError } from '../parsed-schema.ts';
import type { Catalog } from './catalog.ts';
import type { MessageType } from './linked-file.ts';
import { FieldReader } from './wire-fields.ts';

export const BYTES_MEMBER = '@base64';

/**
 * Stored seeds may have the bytes of a type that the schema does not import in "value", which can also be a field of
 * that type. Returns the bytes if `value` can be read in that way.
 */
export function bytesInValue(catalog: Catalog, type: MessageType, value: unknown): Buffer | null {
  if (typeof value !== 'string') return null;
  const bytes = Buffer.from(value, 'base64');
  if (bytes.toString('base64') !== value) return null;
  try {
    // Words such as "OPEN" are the base64 of a message too, but of one that has only unknown fields.
    return value === '' || new FieldReader(catalog).read(type, [bytes]).size > 0 ? bytes : null;
  } catch (error) {
    if (error instanceof ValueError) return null;
    throw error;
  }
}
