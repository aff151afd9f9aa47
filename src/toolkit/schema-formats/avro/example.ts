import { DEPTH_MAX, EXAMPLE_VALUES_MAX } from '../parsed-schema.ts';
import type { AvroType } from './avro-types.ts';
import { decodeValue } from './decode-value.ts';

/** Writes a small payload and decodes it, so that unions and logical types get the form that the encoder reads. */
export function avroExample(root: AvroType): string | undefined {
  let count = 0;

  // Each character is one byte, and a length or an index is stored doubled.
  const payloadOf = (type: AvroType, parents: readonly AvroType[]): string | undefined => {
    if (++count > EXAMPLE_VALUES_MAX || parents.length > DEPTH_MAX || parents.includes(type)) return undefined;
    const inner = (child: AvroType): string | undefined => payloadOf(child, [...parents, type]);

    switch (type.kind) {
      case 'record': {
        let payload = '';
        for (const field of type.fields) {
          const part = inner(field.type);
          if (part === undefined) return undefined;
          payload += part;
        }
        return payload;
      }
      case 'union': {
        const branches = [...type.branches.slice(0, 64).entries()];
        for (const [index, branch] of branches.sort(
          ([, a], [, b]) => Number(a.kind === 'null') - Number(b.kind === 'null'),
        )) {
          const payload = inner(branch);
          if (payload !== undefined) return String.fromCharCode(2 * index) + payload;
        }
        return undefined;
      }
      case 'array':
      case 'map': {
        const item = inner(type.element);
        return item === undefined ? '\0' : `\x02${type.kind === 'map' ? '\x06key' : ''}${item}\0`;
      }
      case 'fixed':
        count += type.size;
        return count > EXAMPLE_VALUES_MAX ? undefined : '\0'.repeat(type.size);
      case 'string':
        return type.properties.get('logicalType') === 'uuid' ? '\x4800000000-0000-0000-0000-000000000000' : '\0';
      case 'bytes':
        return type.decimal === null ? '\0' : '\x02\0';
      default:
        return '\0'.repeat({ null: 0, boolean: 1, int: 1, long: 1, enum: 1, float: 4, double: 8 }[type.kind]);
    }
  };

  const payload = payloadOf(root, []);
  return payload === undefined ? undefined : decodeValue(root, Buffer.from(payload, 'latin1')).json;
}
