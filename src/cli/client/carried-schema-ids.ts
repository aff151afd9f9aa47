/** A schema id in the input of `ottla produce` may come from another registry, and name a different schema in this one. */
import type { EncodedRecord } from '../../toolkit/client/records/encoded-record.ts';
import { carriedId } from '../../toolkit/client/schemas/schema-ids.ts';
import type { Output } from './output.ts';
import type { InputFlags } from './record-input.ts';

/** Returns a function that warns of the first such key, and of the first such value. */
export function schemaIdWarner(
  output: Output,
  flags: InputFlags & { keepSchemaIds?: boolean },
): (record: EncodedRecord, name: string) => void {
  const all = flags.keepSchemaIds === true ? [] : (['key', 'value'] as const);
  const fields = new Set(all.filter((field) => (flags[`${field}Schema`] ?? flags[`${field}Format`]) === undefined));
  return (record, name) => {
    for (const field of fields) {
      const id = carriedId(field, record);
      if (id === null) continue;
      fields.delete(field);
      output.warn(
        `The ${field} of ${name} seems to have the schema id ${id}, which is written unchanged and may name another ` +
          `schema here. If it comes from another registry, consume with --json --decode, and produce with ` +
          `--json --${field}-schema SUBJECT. If the ids are the same, add --keep-schema-ids.`,
      );
    }
  };
}
