/** Finds a schema that no value fits, which Confluent's registry refuses. */
import { quoted } from '../../../base/phrases.ts';
import { SchemaError } from '../parsed-schema.ts';
import type { AvroType, Field, RecordType } from './avro-types.ts';

/** Throws a SchemaError. Lists and maps can be empty, so their elements do not matter. */
export function requireFiniteValue(root: AvroType): void {
  const unmet = new Map<RecordType, Set<Field>>();
  const users = new Map<AvroType, [RecordType, Field][]>();
  // A set also visits what is added during the iteration, so both loops are linear.
  const reached = new Set(choicesOf(root));
  for (const record of reached) {
    if (record.kind !== 'record') continue;
    unmet.set(record, new Set(record.fields));
    for (const field of record.fields) {
      for (const choice of choicesOf(field.type)) {
        reached.add(choice);
        users.getOrInsert(choice, []).push([record, field]);
      }
    }
  }

  const finite = new Set(reached.values().filter(needsNoOther));
  for (const type of finite) {
    for (const [record, field] of users.get(type) ?? []) {
      const fields = unmet.get(record)!;
      if (fields.delete(field) && fields.size === 0) finite.add(record);
    }
  }
  if (choicesOf(root).some((type) => finite.has(type))) return;

  const [field] = unmet.values().next().value ?? [];
  throw new SchemaError(
    `No value fits ${field === undefined ? 'the schema' : `the field ${quoted(field.name)}`}, because it leads to ` +
      'an endless record, an enum without symbols or an empty union. Add "null" to a union, or add a symbol.',
    field === undefined ? {} : { near: [`"${field.name}"`] },
  );
}

function choicesOf(type: AvroType): readonly AvroType[] {
  return type.kind === 'union' ? type.branches : [type];
}

function needsNoOther(type: AvroType): boolean {
  if (type.kind === 'record') return type.fields.length === 0;
  return type.kind !== 'enum' || type.symbols.length > 0;
}
