/**
 * The wording of incompatibilities. Each one has two forms, because the new schema is the reader in a backward check
 * and the writer in a forward check, and the remedy is always a change to the new schema.
 */
import { quoted } from '../../../base/phrases.ts';

type Wording = readonly [problem: string, remedy: string];

export interface Difference {
  /** The path from the two schemas that were compared. */
  readonly path: string;
  readonly rule: string;
  readonly backward: Wording;
  readonly forward: Wording;
}

/** What an object or a tuple contains. */
export interface Member {
  readonly kind: 'PROPERTY' | 'ITEM';
  /** A phrase such as `the property "note"`. */
  readonly phrase: string;
}

function difference(rule: string, backward: Wording, forward: Wording): Difference {
  return { path: '', rule, backward, forward };
}

/** Both arguments are phrases such as "a string or null". */
export function typeChanged({ reader, writer }: { reader: string; writer: string }): Difference {
  return difference(
    'TYPE_CHANGED',
    [
      `The old schema allows ${writer}, but the new one allows ${reader}.`,
      'Keep the old type, alone or in a union with the new one.',
    ],
    [`The new schema allows ${writer}, but the old one allows ${reader}.`, 'Keep the old type.'],
  );
}

/** `reader` and `writer` are the keyword with its value, such as `"maxLength": 10`. The writer may lack it. */
export function narrowed(
  keyword: string,
  { reader, writer }: { reader: string; writer: string | undefined },
): Difference {
  const rule = keyword.replace(/[A-Z]/g, '_$&').toUpperCase();
  if (writer === undefined) {
    return difference(
      `${rule}_ADDED`,
      [`The new schema adds ${reader}, which old records may violate.`, `Remove "${keyword}".`],
      [`The new schema drops ${reader}, which the old one demands.`, `Keep ${reader}.`],
    );
  }
  return difference(
    `${rule}_CHANGED`,
    [`The new schema changes ${writer} to ${reader}, which old records may violate.`, `Keep ${writer}, or remove it.`],
    [`The new schema changes ${reader} to ${writer}, so its records may violate the old one.`, `Keep ${reader}.`],
  );
}

export function negationChanged(): Difference {
  const remedy = `Keep the old schema's "not" as it is.`;
  return difference(
    'NOT_CHANGED',
    [`The new schema's "not" can reject values that the old schema allows.`, remedy],
    [`The old schema's "not" can reject values that the new schema allows.`, remedy],
  );
}

export function valuesMissing(keyword: 'enum' | 'const', values: string): Difference {
  return difference(
    keyword === 'enum' ? 'ENUM_NARROWED' : 'CONST_CHANGED',
    [`The old schema allows ${values}, but the new one's "${keyword}" does not.`, `Keep allowing ${values}.`],
    [`The new schema allows ${values}, but the old one's "${keyword}" does not.`, `Do not allow ${values}.`],
  );
}

export function requiredAdded(name: string): Difference {
  return difference(
    'REQUIRED_PROPERTY_ADDED',
    [
      `The new schema requires ${quoted(name)}, which old records may lack.`,
      'Leave it out of "required", or give it a "default". One behind "$ref" does not count, nor does one beside it before draft 2019-09.',
    ],
    [
      `The old schema requires ${quoted(name)} and has no default for it, but the new one does not require it.`,
      'Keep it in "required".',
    ],
  );
}

export function dependencyAdded({ name, needed }: { name: string; needed: string }): Difference {
  const rule = `requires ${quoted(needed)} wherever ${quoted(name)} is present`;
  return difference(
    'DEPENDENCY_ADDED',
    [`Only the new schema ${rule}.`, 'Remove that dependency.'],
    [`Only the old schema ${rule}.`, 'Keep that dependency.'],
  );
}

function closingKeyword(kind: Member['kind']): string {
  return kind === 'PROPERTY'
    ? '"additionalProperties": false'
    : '"additionalItems": false ("items": false in draft 2020-12)';
}

/** Only the reader declares the member, and the writer allows any value in its place. */
export function addedToOpen({ kind, phrase }: Member): Difference {
  const container = kind === 'PROPERTY' ? 'object' : 'tuple';
  const open = `${container} is open (it lacks ${closingKeyword(kind)})`;
  return difference(
    `${kind}_ADDED_TO_OPEN_CONTENT_MODEL`,
    [
      `The new schema adds ${phrase}, but the old ${open}, so old records may already have any value there. ` +
        'This holds even if the addition is optional.',
      `Declare it as {}, which accepts any value. To give it a type, use the level FORWARD, or close the ${container} ` +
        'in a version that you register under the level NONE; later versions can then add to it.',
    ],
    [
      `The new schema drops ${phrase}, and its ${open}, so new records may have a value there that the old schema rejects.`,
      `Keep it, or close the new ${container} with ${closingKeyword(kind)}.`,
    ],
  );
}

/** Only the writer declares the member, and the reader allows no others than its own. */
export function removedFromClosed({ kind, phrase }: Member): Difference {
  const closed = `is closed with ${closingKeyword(kind)}${kind === 'PROPERTY' ? ' or "patternProperties"' : ''}`;
  return difference(
    `${kind}_REMOVED_FROM_CLOSED_CONTENT_MODEL`,
    [
      `The new schema drops ${phrase} and ${closed}, so it rejects old records that have it.`,
      'Keep it as optional, or open the new schema.',
    ],
    [
      `The new schema adds ${phrase}, but the old one ${closed}, so it rejects new records that have it.`,
      'Leave it out, or use the level BACKWARD, under which a closed schema may grow.',
    ],
  );
}

/** The writer allows undeclared members, and the reader does not. */
export function closed(kind: Member['kind']): Difference {
  const [keyword, members] = [closingKeyword(kind), kind === 'PROPERTY' ? 'properties' : 'items'];
  return difference(
    `ADDITIONAL_${members.toUpperCase()}_REMOVED`,
    [
      `The new schema adds ${keyword}, but old records may have undeclared ${members}.`,
      'Leave the schema open, or register this one version under the level NONE.',
    ],
    [`The new schema allows undeclared ${members}, which the old one rejects.`, `Keep ${keyword}.`],
  );
}

export function branchMissing(branch: string): Difference {
  return difference(
    'UNION_NARROWED',
    [
      `The old schema's ${branch} has no counterpart of its own in the new one.`,
      'Keep it in the same form, because parts are matched one to one. A union may only grow.',
    ],
    [`The new schema's ${branch} has no counterpart of its own in the old one.`, 'Remove that alternative.'],
  );
}

export function combinationChanged({ reader, writer }: { reader: string; writer: string }): Difference {
  const wording = (older: string, newer: string): Wording => [
    `The new schema replaces "${older}" with "${newer}". A list of types counts as "anyOf", and "type" beside "enum" or "const" as "allOf".`,
    'Keep the old form, or register this one version under the level NONE.',
  ];
  return difference('UNION_KIND_CHANGED', wording(writer, reader), wording(reader, writer));
}

export function partAdded(part: string): Difference {
  return difference(
    'ALL_OF_EXTENDED',
    [
      `The new schema's ${part} is a condition that the old one lacks.`,
      'Remove that condition. "allOf" may only shrink.',
    ],
    [`The old schema's ${part} is a condition that the new one lacks.`, 'Keep that condition.'],
  );
}
