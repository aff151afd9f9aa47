/** Applies the schema flags of `ottla produce`. */
import { quoted } from '../../../base/phrases.ts';
import type { EncodedRecord } from '../../../toolkit/client/records/encoded-record.ts';
import { RecordEncoder } from '../../../toolkit/client/schemas/record-encoder.ts';
import { isFromThisCluster } from '../../../toolkit/client/schemas/record-origin.ts';
import { LookupNeeded } from '../../../toolkit/client/schemas/registered-messages.ts';
import { carriedId } from '../../../toolkit/client/schemas/schema-ids.ts';
import type { Context } from '../context.ts';
import type { InputFlags } from './record-input.ts';

export interface SchemaFlags extends InputFlags {
  topicSchema?: boolean;
  keepSchemaIds?: boolean;
}

const FIELDS = ['key', 'value'] as const;
const ID_REMEDY =
  'If it comes from another registry, consume with --json --decode, and produce with --json to a topic that has a subject, or with --value-schema. If the ids are the same, add --keep-schema-ids.';

export function encoderOf({ session, output }: Context, topic: string, flags: SchemaFlags): Promise<RecordEncoder> {
  const hasKeys = flags.json === true || flags.tombstone === true || (flags.key ?? flags.keySeparator) !== undefined;
  const isGiven = { key: hasKeys, value: flags.tombstone !== true };
  const fields = FIELDS.filter(
    (field) => flags.topicSchema !== false && isGiven[field] && flags[`${field}Format`] === undefined,
  );
  return RecordEncoder.create(session, topic, flags, {
    fields,
    bypass: 'To write the input as it is, add --no-topic-schema.',
    checksIds: flags.keepSchemaIds === true ? 'none' : 'all',
    idRemedy: ID_REMEDY,
    onMappingDenied() {
      if (flags.topicSchema === false || (flags.valueSchema ?? flags.valueFormat) !== undefined) return;
      output.warn(
        `You may not read the settings of ${quoted(topic)}, so any schema that they name is not applied. Grant DescribeConfigs, or pass --no-topic-schema.`,
      );
    },
  });
}

/**
 * Returns a function that warns of the first key, and of the first value, that keeps the schema id that it came with,
 * unless it was read from this cluster. Call it through `afterLookups`.
 */
export function schemaIdWarner(
  { session, output }: Context,
  flags: SchemaFlags,
): (line: { given: EncodedRecord; written: EncodedRecord; piece: Buffer }, name: string) => void {
  let fields = FIELDS.filter((field) => flags.keepSchemaIds !== true && !flags[`${field}Format`]);
  const isLocalByOrigin = new Map<string, boolean>();
  return ({ given, written, piece }, name) => {
    const { origin } = given;
    for (const field of fields) {
      const id = carriedId(field, given);
      if (id === null || given[field] !== written[field]) continue;
      if (origin && !isLocalByOrigin.has(origin)) {
        throw new LookupNeeded(async () => {
          isLocalByOrigin.set(origin, await isFromThisCluster(session, { record: given, field, json: piece }));
        });
      }
      if (origin && isLocalByOrigin.get(origin)) continue;
      fields = fields.filter((each) => each !== field);
      output.warn(
        `The ${field} of ${name} seems to have the schema id ${id}, which is written unchanged and may name another schema here. ${ID_REMEDY}`,
      );
    }
  };
}
