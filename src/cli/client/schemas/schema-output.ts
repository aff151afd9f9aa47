/** Formats a schema for a terminal. */
import { type Json, parseExactJson, printExactJson } from '../../../toolkit/json/exact-json.ts';
import { JsonLimitError, JsonSyntaxError } from '../../../toolkit/json/json-reader.ts';
import type { SchemaDetails } from '../../../toolkit/public/schemas.ts';
import { DEPTH_MAX } from '../../../toolkit/schema-formats/parsed-schema.ts';
import { table } from '../../banner.ts';

/** A list or an object that fits in this width stays on one line, as a field of a record usually does. */
const INLINE_LENGTH_MAX = 80;

export function schemaDescription(details: SchemaDetails): string[] {
  const { subject, version, versions, id, type, compatibility, references, referencedBy } = details;
  const listed = (label: string, items: readonly string[]) =>
    items.map((item, index) => [index === 0 ? label : '', item] as const);
  const facts = [
    ['subject', subject],
    ['version', versions.length > 1 ? `${version} (of ${versions.join(', ')})` : String(version)],
    ['id', String(id)],
    ['type', type],
    ['level', compatibility],
    ...listed(
      'references',
      references.map((each) => `${each.name}=${each.subject}:${each.version}`),
    ),
    ...listed(
      'used by',
      referencedBy.map((each) => `${each.subject}:${each.version}`),
    ),
  ] as const;
  return [...table(facts, ''), '', ...readableText(details).trimEnd().split('\n')];
}

function readableText({ type, schema }: SchemaDetails): string {
  try {
    return type === 'PROTOBUF' ? schema : indented(parseExactJson(schema, { depthMax: DEPTH_MAX }), '');
  } catch (error) {
    if (error instanceof JsonSyntaxError || error instanceof JsonLimitError) return schema;
    throw error;
  }
}

function indented(value: Json, indent: string): string {
  if (!(value instanceof Map || Array.isArray(value))) return printExactJson(value);
  const inner = `${indent}  `;
  const [open, close] = value instanceof Map ? '{}' : '[]';
  const items = Array.isArray(value)
    ? value.map((item) => indented(item, inner))
    : Array.from(value, ([name, item]) => `${JSON.stringify(name)}: ${indented(item, inner)}`);
  const length = items.reduce((sum, item) => sum + item.length + 2, 0);
  if (length <= INLINE_LENGTH_MAX) return `${open}${items.join(', ')}${close}`;
  return `${open}\n${inner}${items.join(`,\n${inner}`)}\n${indent}${close}`;
}
