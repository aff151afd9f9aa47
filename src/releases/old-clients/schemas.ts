/**
 * The messages of the old versions. Kafka's current schemas still say which version added each field, so they lack only
 * the four fields that no current version has.
 */
import {
  array,
  bool,
  type Field,
  type Fields,
  field,
  int32,
  int64,
  type MessageSchema,
  message,
  struct,
} from '../../wire/schema.ts';
import { parseVersions } from '../../wire/versions.ts';
import { APIS_WITH_OLD_VERSIONS } from './removed-versions.ts';

const extended = new WeakMap<MessageSchema, MessageSchema>();

/** Returns a schema that also has the old versions of the message, if there are any. */
export function withOldVersions<Schema extends MessageSchema>(schema: Schema): Schema {
  if (!APIS_WITH_OLD_VERSIONS.includes(schema.name.replace(/Request$|Response$/, ''))) return schema;
  const found = extended.getOrInsertComputed(schema, () =>
    message({ ...schema, versions: `0-${parseVersions(schema.versions).max}`, fields: () => fieldsOf(schema) }),
  );
  return found as Schema; // It has all the fields of the original.
}

function fieldsOf({ name, fields }: MessageSchema): Fields {
  switch (name) {
    case 'ListOffsetsRequest':
      return insertAfter(fields, ['topics', 'partitions', 'timestamp'], {
        maxNumOffsets: field(int32, '0', { default: 1 }),
      });
    case 'ListOffsetsResponse':
      return insertAfter(fields, ['topics', 'partitions', 'errorCode'], { oldStyleOffsets: field(array(int64), '0') });
    case 'OffsetCommitRequest':
      return insertAfter(fields, ['topics', 'partitions', 'committedOffset'], {
        commitTimestamp: field(int64, '1', { default: -1 }),
      });
    case 'DescribeConfigsResponse':
      return insertAfter(fields, ['results', 'configs', 'readOnly'], { isDefault: field(bool, '0') });
    default:
      return fields;
  }
}

/** The path leads through arrays of structs to the field that precedes the added ones. */
function insertAfter(fields: Fields, [first, ...rest]: readonly string[], added: Fields): Fields {
  const entries = Object.entries(fields).flatMap(([name, each]): [string, Field][] => {
    if (name !== first) return [[name, each]];
    const { type } = each;
    if (type.kind !== 'array' || type.element.kind !== 'struct') return [[name, each], ...Object.entries(added)];
    return [[name, { ...each, type: array(struct(type.element.name, insertAfter(type.element.fields, rest, added))) }]];
  });
  return Object.fromEntries(entries);
}
