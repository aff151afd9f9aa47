/** The fields of the dialog that registers a schema. */
import type { NewSchema, RegisteredSchema, SchemaReference, SchemaType } from '../../public/schemas.ts';
import { readableText } from './schema-lines.ts';

export interface ReferenceRow {
  readonly name: string;
  readonly subject: string;
  /** Empty for the latest version. */
  readonly version: string;
}

export interface SchemaForm {
  readonly subject: string;
  readonly type: SchemaType;
  readonly text: string;
  readonly references: readonly ReferenceRow[];
}

/** Indentation must not take a schema over the registry's limit on its size. */
const INDENTED_LENGTH_MAX = 256 * 1024;

/** A new version starts as a copy of the latest one. */
export function formOf(latest: RegisteredSchema | undefined): SchemaForm {
  if (latest === undefined) return { subject: '', type: 'AVRO', text: '', references: [] };
  const text = readableText(latest);
  return {
    subject: latest.subject,
    type: latest.type,
    text: text.length > INDENTED_LENGTH_MAX ? latest.schema : text,
    references: latest.references.map(({ name, subject, version }) => ({ name, subject, version: String(version) })),
  };
}

/** Leaves out blank references, and throws if one is incomplete. */
export function newSchemaOf({ type, text, references }: SchemaForm): NewSchema & { readonly schema: string } {
  const filled = references.flatMap(({ name, subject, version }, index): SchemaReference[] => {
    if (name === '' && subject === '' && version === '') return [];
    if (name === '' || subject === '') throw new Error(`Reference ${index + 1} needs a name and a subject.`);
    if (!/^([1-9]\d{0,8})?$/.test(version.trim())) {
      throw new Error(`The version of reference ${index + 1} must be a positive number, or empty for the latest.`);
    }
    return [{ name, subject, version: Number(version) || -1 }];
  });
  return { type, schema: text, references: filled };
}
