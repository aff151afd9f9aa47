/** The ways in which a reader can fail to read a writer's records, in words for the author of the new schema. */
import { abbreviatedList, quoted } from '../../../base/phrases.ts';
import type { Direction, Incompatibility } from '../parsed-schema.ts';
import { type AvroType, type Field, type FixedType, type NamedType, typePhrase } from './avro-types.ts';

/** The rules have the names of Java's SchemaIncompatibilityType, except for the last, for which Java throws. */
export type Difference =
  | { readonly rule: 'TYPE_MISMATCH' | 'MISSING_UNION_BRANCH'; readonly reader: AvroType; readonly writer: AvroType }
  | { readonly rule: 'NAME_MISMATCH'; readonly reader: NamedType; readonly writer: NamedType }
  | { readonly rule: 'FIXED_SIZE_MISMATCH'; readonly reader: FixedType; readonly writer: FixedType }
  | { readonly rule: 'MISSING_ENUM_SYMBOLS'; readonly reader: NamedType; readonly symbols: readonly string[] }
  | { readonly rule: 'READER_FIELD_MISSING_DEFAULT_VALUE'; readonly field: Field }
  | { readonly rule: 'AMBIGUOUS_FIELD_ALIAS'; readonly field: Field; readonly matches: readonly string[] };

type Explanation = Pick<Incompatibility, 'problem' | 'remedy'>;

/** The new schema is the reader in the backward direction, and the writer in the forward direction. */
export function explain(difference: Difference, direction: Direction): Explanation {
  return direction === 'backward' ? explainBackward(difference) : explainForward(difference);
}

function explainBackward(difference: Difference): Explanation {
  switch (difference.rule) {
    case 'TYPE_MISMATCH': {
      const [now, before] = [typePhrase(difference.reader), typePhrase(difference.writer)];
      return {
        problem: `The new type, ${now}, cannot read old values of the type ${before}.`,
        remedy: `Keep the old type, use a union that includes ${before}, or add a field with another name.`,
      };
    }
    case 'MISSING_UNION_BRANCH': {
      const before = typePhrase(difference.writer);
      return {
        problem: `The new union ${typePhrase(difference.reader)} cannot read old values of the type ${before}.`,
        remedy: `Add ${before} to the union.`,
      };
    }
    case 'NAME_MISMATCH': {
      const { reader, writer } = difference;
      return {
        problem: `The ${writer.kind} ${writer.name.full} was renamed to ${reader.name.full}.`,
        remedy:
          // Java never matches an alias in the null namespace if the type itself has a namespace.
          writer.name.namespace === '' && reader.name.namespace !== ''
            ? `Keep the name ${writer.name.simple}.`
            : `Keep the name ${writer.name.simple}, or add ${quoted(writer.name.full)} to the type's "aliases".`,
      };
    }
    case 'FIXED_SIZE_MISMATCH':
      return sizeChange({ before: difference.writer, now: difference.reader });
    case 'MISSING_ENUM_SYMBOLS':
      return {
        problem: `The new ${typePhrase(difference.reader)} lacks ${names(difference.symbols)}, which old records may contain.`,
        remedy: 'Keep every old symbol, or give the enum a "default" symbol.',
      };
    case 'READER_FIELD_MISSING_DEFAULT_VALUE':
      return {
        problem: `The new field ${quoted(difference.field.name)} has no default, and old records do not contain it.`,
        remedy: 'Give the field a "default". If it was renamed, add the old name to its "aliases".',
      };
    case 'AMBIGUOUS_FIELD_ALIAS':
      return {
        problem: `The name and aliases of the field ${quoted(difference.field.name)} match the old fields ${names(difference.matches)}.`,
        remedy: 'Remove aliases until the field matches one old field only once.',
      };
  }
}

function explainForward(difference: Difference): Explanation {
  switch (difference.rule) {
    case 'TYPE_MISMATCH':
    case 'MISSING_UNION_BRANCH': {
      const [before, now] = [typePhrase(difference.reader), typePhrase(difference.writer)];
      return {
        problem: `The old type, ${before}, cannot read new values of the type ${now}.`,
        remedy: `Keep the type ${before}, and add a field with another name for the new values.`,
      };
    }
    case 'NAME_MISMATCH': {
      const { reader, writer } = difference;
      return {
        problem: `The ${reader.kind} ${reader.name.full} was renamed to ${writer.name.full}, which the old schema has no alias for.`,
        remedy: `Keep the name ${reader.name.simple}.`,
      };
    }
    case 'FIXED_SIZE_MISMATCH':
      return sizeChange({ before: difference.reader, now: difference.writer });
    case 'MISSING_ENUM_SYMBOLS':
      return {
        problem: `The old ${typePhrase(difference.reader)} lacks ${names(difference.symbols)}, and has no default symbol.`,
        remedy: 'Leave the new symbols out. An enum can grow only if its older versions have a "default" symbol.',
      };
    case 'READER_FIELD_MISSING_DEFAULT_VALUE':
      return {
        problem: `The field ${quoted(difference.field.name)} was removed, but the old schema has no default for it.`,
        remedy: 'Keep the field. A field can be removed only if its older versions have a "default".',
      };
    case 'AMBIGUOUS_FIELD_ALIAS':
      return {
        problem: `The name and aliases of the old field ${quoted(difference.field.name)} match the new fields ${names(difference.matches)}.`,
        remedy: 'Keep only one of those fields.',
      };
  }
}

function sizeChange({ before, now }: { before: FixedType; now: FixedType }): Explanation {
  return {
    problem: `The size of the ${typePhrase(now)} changed from ${before.size} to ${now.size} bytes.`,
    remedy: `Keep the size ${before.size}, or add a field with another name.`,
  };
}

function names(list: readonly string[]): string {
  return abbreviatedList(list.map((name, index) => (index < 3 ? quoted(name) : name)));
}
