/**
 * The metadata and the rule set of a schema. The registry stores and merges them, and only clients run rules. They are
 * read into one order and without empty parts, so that equal ones print alike.
 */
import {
  asBoolean,
  asFields,
  asList,
  asString,
  definedFields,
  FieldError,
  type Fields,
  optional,
} from './json-fields.ts';

export interface Metadata {
  readonly tags?: Readonly<Record<string, readonly string[]>>;
  readonly properties?: Readonly<Record<string, string>>;
  readonly sensitive?: readonly string[];
}

type Rule = Fields & { readonly name: string };

export interface RuleSet {
  readonly migrationRules?: readonly Rule[];
  readonly domainRules?: readonly Rule[];
  readonly encodingRules?: readonly Rule[];
  readonly enableAt?: string;
}

export function asMetadata(value: unknown, field: string): Metadata {
  const fields = asFields(value, field);
  return definedFields({
    tags: optional(fields, 'tags', (tags, name) => asSortedMap(tags, name, asSortedSet)),
    properties: optional(fields, 'properties', asStringMap),
    sensitive: optional(fields, 'sensitive', asSortedSet),
  });
}

export function asRuleSet(value: unknown, field: string): RuleSet {
  const fields = asFields(value, field);
  return definedFields({
    migrationRules: optional(fields, 'migrationRules', asRules),
    domainRules: optional(fields, 'domainRules', asRules),
    encodingRules: optional(fields, 'encodingRules', asRules),
    enableAt: optional(fields, 'enableAt', asString),
  });
}

/** A later layer overrides the tags and the properties of an earlier one. */
export function mergedMetadata(layers: readonly (Metadata | undefined)[]): Metadata | undefined {
  const merged = {
    tags: Object.fromEntries(layers.flatMap((layer) => Object.entries(layer?.tags ?? {}))),
    properties: Object.fromEntries(layers.flatMap((layer) => Object.entries(layer?.properties ?? {}))),
    sensitive: layers.flatMap((layer) => layer?.sensitive ?? []),
  };
  return unlessEmpty(asMetadata(merged, 'metadata'));
}

/** A rule of a later layer replaces an earlier one of the same name. */
export function mergedRuleSet(layers: readonly (RuleSet | undefined)[]): RuleSet | undefined {
  const rulesOf = (kind: Exclude<keyof RuleSet, 'enableAt'>) => {
    const rules = layers.flatMap((layer) => layer?.[kind] ?? []);
    const last = new Map(rules.map((rule, index) => [rule.name, index]));
    return unlessEmpty(rules.filter((rule, index) => last.get(rule.name) === index));
  };
  return unlessEmpty(
    definedFields({
      migrationRules: rulesOf('migrationRules'),
      domainRules: rulesOf('domainRules'),
      encodingRules: rulesOf('encodingRules'),
      enableAt: layers.findLast((layer) => layer?.enableAt !== undefined)?.enableAt,
    }),
  );
}

export function propertyOf(metadata: Metadata | undefined, name: string): string | undefined {
  const properties = metadata?.properties;
  return properties !== undefined && Object.hasOwn(properties, name) ? properties[name] : undefined;
}

export function unlessEmpty<T extends object>(value: T | undefined): T | undefined {
  return value === undefined || Object.keys(value).length === 0 ? undefined : value;
}

function asRules(value: unknown, field: string): Rule[] | undefined {
  const rules = asList(value, field).map((rule) => asRule(asFields(rule, `${field}[]`)));
  const names = new Set(rules.map(({ name }) => name));
  if (names.size < rules.length || names.has('')) {
    throw new FieldError(field, 'a list of rules that each have a name of their own');
  }
  return unlessEmpty(rules);
}

function asRule(rule: Fields): Rule {
  const text = (field: string) => optional(rule, field, asString);
  return {
    name: text('name') ?? '',
    ...definedFields({
      doc: text('doc'),
      kind: text('kind'),
      mode: text('mode'),
      type: text('type'),
      tags: optional(rule, 'tags', asSortedSet),
      params: optional(rule, 'params', asStringMap),
      expr: text('expr'),
      onSuccess: text('onSuccess'),
      onFailure: text('onFailure'),
      disabled: optional(rule, 'disabled', asBoolean),
    }),
  };
}

function asSortedSet(value: unknown, field: string): string[] | undefined {
  return unlessEmpty([...new Set(asList(value, field).map((item) => asString(item, `${field}[]`)))].sort());
}

function asStringMap(value: unknown, field: string): Record<string, string> | undefined {
  return asSortedMap(value, field, asString);
}

function asSortedMap<T>(
  value: unknown,
  field: string,
  read: (value: unknown, field: string) => T | undefined,
): Record<string, T> | undefined {
  const fields = asFields(value, field);
  const entries = Object.keys(fields)
    .sort()
    .flatMap((name) => {
      const item = optional(fields, name, (member) => read(member, `${field}.*`));
      return item === undefined ? [] : [[name, item] as const];
    });
  return unlessEmpty(Object.fromEntries(entries));
}
