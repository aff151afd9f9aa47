/** What makes a schema the same schema in every subject, and the GUID that follows from it. */
import { md5Hex } from '../../../base/md5.ts';
import type { SchemaReference, SchemaType } from '../../public/schemas.ts';
import { NoMd5Error } from '../registry-error.ts';
import { type Metadata, type RuleSet, unlessEmpty } from './data-contracts.ts';
import { asFields, asInteger, asList, asOneOf, asString } from './json-fields.ts';

export const SCHEMA_TYPES: readonly SchemaType[] = ['JSON', 'PROTOBUF', 'AVRO'];

export interface SchemaContent {
  readonly type: SchemaType;
  readonly schema: string;
  readonly references: readonly SchemaReference[];
  readonly metadata: Metadata | undefined;
  readonly ruleSet: RuleSet | undefined;
}

/** One version of a subject. */
export interface SchemaVersion {
  /** The qualified name. */
  readonly subject: string;
  readonly version: number;
  readonly id: number;
  readonly guid: string;
  /** The version is soft-deleted. */
  readonly deleted: boolean;
  /** Set on a new version whose text could be mistaken for a text in version 1 of `_schemas`. */
  readonly textRevision?: number | undefined;
  readonly content: SchemaContent;
}

export function asSchemaType(value: unknown, field: string): SchemaType {
  return value === '' ? 'AVRO' : asOneOf(SCHEMA_TYPES)(value, field);
}

export function asReferences(value: unknown, field: string): SchemaReference[] {
  return asList(value, field).map((item) => {
    const { name, subject, version } = asFields(item, 'references[]');
    return {
      name: asString(name, 'references[].name'),
      subject: asString(subject, 'references[].subject'),
      version: asInteger(version, 'references[].version'),
    };
  });
}

/** Returns the fields that a stored record and a response have in common. JSON.stringify drops the undefined ones. */
export function contentFields({ type, references, metadata, ruleSet, schema }: SchemaContent): object {
  return { schemaType: type, references: unlessEmpty(references), metadata, ruleSet, schema };
}

/** Equal GUIDs do not prove this, because MD5 has collisions and the hashed parts have no separators. */
export function isSameContent(one: SchemaContent, other: SchemaContent): boolean {
  return (
    one.type === other.type &&
    one.schema === other.schema &&
    JSON.stringify(one.references) === JSON.stringify(other.references) &&
    hasSameContract(one, other)
  );
}

export function hasSameContract(one: SchemaContent, other: SchemaContent): boolean {
  return JSON.stringify([one.metadata, one.ruleSet]) === JSON.stringify([other.metadata, other.ruleSet]);
}

/** Throws NoMd5Error. */
export function guidOf({ schema, references, metadata, ruleSet }: SchemaContent): string {
  const parts: (string | Buffer)[] = [schema];
  for (const { name, subject, version } of references) {
    const versionBytes = Buffer.alloc(4);
    versionBytes.writeInt32BE(version);
    parts.push(name, subject, versionBytes);
  }
  if (metadata !== undefined) {
    const { tags = {}, properties = {}, sensitive = [] } = metadata;
    parts.push([Object.entries(tags), Object.entries(properties), sensitive].flat(3).join(''));
  }
  if (ruleSet !== undefined) parts.push(JSON.stringify(ruleSet));
  const data = parts.length === 1 ? schema : Buffer.concat(parts.map((part) => Buffer.from(part)));
  const hex = md5Hex(data);
  if (hex === null) throw new NoMd5Error();
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-${hex.slice(12, 16)}-${hex.slice(16, 20)}-${hex.slice(20)}`;
}
