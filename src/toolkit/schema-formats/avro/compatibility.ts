/**
 * Decides whether a reader's schema reads what a writer's schema wrote, with the verdicts of Java's SchemaCompatibility.
 * Where Java reports only that a union lacks a branch, this reports what is wrong inside the branch of the same name.
 */
import { shortened } from '../../../base/phrases.ts';
import type { ComparisonOptions, Direction, Incompatibility } from '../parsed-schema.ts';
import {
  type AvroType,
  type EnumType,
  type Field,
  isNamed,
  type NamedType,
  type RecordType,
  type UnionType,
} from './avro-types.ts';
import { type Difference, explain } from './differences.ts';
import { SchemaWork } from './schema-work.ts';

const REPORTED_MAX = 100;
/** The result for a pair of named types is kept, which costs more than a step. */
const STEPS_PER_PAIR = 25;
/** The types that can read a primitive type besides itself. */
const PROMOTIONS: Partial<Record<AvroType['kind'], readonly string[]>> = {
  int: ['long', 'float', 'double'],
  long: ['float', 'double'],
  float: ['double'],
  string: ['bytes'],
  bytes: ['string'],
};

/** A difference, or the findings within a field or a branch. The findings of a pair of named types are shared. */
type Finding = Difference | { readonly field: string | null; readonly within: readonly Finding[] };

export function findIncompatibilities(
  { reader, writer }: { reader: AvroType; writer: AvroType },
  direction: Direction,
  { onWork }: ComparisonOptions = {},
): Incompatibility[] {
  const comparison = new Comparison();
  const findings = comparison.compare(reader, writer, 0);
  onWork?.(comparison.usedFraction);
  const found: Incompatibility[] = [];
  const reported = new Set<readonly Finding[]>();
  const report = (list: readonly Finding[], path: string): void => {
    if (reported.has(list)) return;
    reported.add(list);
    for (const finding of list) {
      if (found.length === REPORTED_MAX) return;
      if ('rule' in finding) found.push({ path, rule: finding.rule, ...explain(finding, direction) });
      else report(finding.within, finding.field === null ? path : `${path}.${shortened(finding.field)}`);
    }
  };
  const newer = direction === 'backward' ? reader : writer;
  report(findings, isNamed(newer) ? newer.name.simple : newer.kind);
  // Java fails on an ambiguous alias even if another branch of a union could read the value.
  if (found.length === 0 && comparison.ambiguity !== null)
    report([comparison.ambiguity.finding], comparison.ambiguity.path);
  return found;
}

class Comparison {
  ambiguity: { readonly finding: Finding; readonly path: string } | null = null;
  readonly #work = new SchemaWork('Comparing the schemas');
  readonly #compared = new Map<NamedType, Map<NamedType, readonly Finding[]>>();
  readonly #unions = new Map<UnionType, Map<string, number[]>>();

  get usedFraction(): number {
    return this.#work.usedFraction;
  }

  compare(reader: AvroType, writer: AvroType, depth: number): readonly Finding[] {
    this.#work.spend(1, depth);
    if (writer.kind === 'union') {
      return writer.branches.flatMap((branch) => inside(null, this.compare(reader, branch, depth + 1)));
    }
    if (reader.kind === 'union') return this.#anyBranch(reader, writer, depth + 1);
    if (reader.kind !== writer.kind) {
      return PROMOTIONS[writer.kind]?.includes(reader.kind) ? [] : [{ rule: 'TYPE_MISMATCH', reader, writer }];
    }
    if ('element' in reader && 'element' in writer) return this.compare(reader.element, writer.element, depth + 1);
    return isNamed(reader) && isNamed(writer) ? this.#named(reader, writer, depth + 1) : [];
  }

  #anyBranch(reader: UnionType, writer: AvroType, depth: number): readonly Finding[] {
    const index = this.#indexOf(reader);
    const keys = isNamed(writer)
      ? [`${writer.kind} ${writer.name.simple}`, `${writer.kind} alias ${writer.name.full}`]
      : [writer.kind, ...(PROMOTIONS[writer.kind] ?? [])];
    const fitting = new Set(keys.flatMap((key) => index.get(key) ?? []));
    // Java also compares the fields of records with other names, where an alias may be ambiguous.
    const fields = writer.kind === 'record' ? writer.fields : [];
    const aliasing = fields.flatMap(({ name }) => index.get(`field ${name}`) ?? []);
    const positions = [...fitting.union(new Set(aliasing))].sort((a, b) => a - b);
    this.#work.spend(positions.length + fields.length, depth);
    let closest: readonly Finding[] | undefined;
    for (const position of positions) {
      const findings = this.compare(reader.branches[position]!, writer, depth);
      if (findings.length === 0) return findings;
      if (fitting.has(position)) closest ??= findings;
    }
    return closest ?? [{ rule: 'MISSING_UNION_BRANCH', reader, writer }];
  }

  /** Indexes the branches by what they can read, so that two large unions are not compared pair by pair. */
  #indexOf(union: UnionType): Map<string, number[]> {
    const known = this.#unions.get(union);
    if (known !== undefined) return known;
    const index = new Map<string, number[]>();
    for (const [position, branch] of union.branches.entries()) {
      const names = isNamed(branch) ? [branch.name.simple, ...aliasNames(branch).map((name) => `alias ${name}`)] : null;
      const keys = names?.map((name) => `${branch.kind} ${name}`) ?? [branch.kind];
      if (branch.kind === 'record')
        for (const alias of branch.fields.flatMap(({ aliases }) => aliases)) keys.push(`field ${alias}`);
      this.#work.spend(keys.length, 0);
      for (const key of keys) index.getOrInsertComputed(key, () => []).push(position);
    }
    this.#unions.set(union, index);
    return index;
  }

  #named(reader: NamedType, writer: NamedType, depth: number): readonly Finding[] {
    const results = this.#compared.get(reader) ?? new Map<NamedType, readonly Finding[]>();
    const known = results.get(writer);
    if (known !== undefined) return known;
    // While a recursive pair is being compared, it counts as compatible.
    this.#compared.set(reader, results.set(writer, []));
    this.#work.spend(STEPS_PER_PAIR + reader.aliases.length, depth);
    const findings: Finding[] = [];
    if (reader.name.simple !== writer.name.simple && !aliasNames(reader).includes(writer.name.full)) {
      findings.push({ rule: 'NAME_MISMATCH', reader, writer });
    }
    if (reader.kind === 'record' && writer.kind === 'record') {
      for (const field of reader.fields)
        findings.push(...inside(field.name, this.#field(field, reader, writer, depth)));
    } else if (reader.kind === 'enum' && writer.kind === 'enum') {
      findings.push(...this.#symbols(reader, writer));
    } else if (reader.kind === 'fixed' && writer.kind === 'fixed' && reader.size !== writer.size) {
      findings.push({ rule: 'FIXED_SIZE_MISMATCH', reader, writer });
    }
    results.set(writer, findings);
    return findings;
  }

  #field(field: Field, reader: RecordType, writer: RecordType, depth: number): readonly Finding[] {
    this.#work.spend(1 + field.aliases.length, depth);
    const matches = [field.name, ...field.aliases].filter((name) => writer.fieldsByName.has(name));
    if (matches.length === 1) return this.compare(field.type, writer.fieldsByName.get(matches[0]!)!.type, depth);
    if (matches.length === 0) {
      return field.default === undefined ? [{ rule: 'READER_FIELD_MISSING_DEFAULT_VALUE', field }] : [];
    }
    const finding: Finding = { rule: 'AMBIGUOUS_FIELD_ALIAS', field, matches };
    this.ambiguity ??= { finding, path: `${reader.name.simple}.${shortened(field.name)}` };
    return [finding];
  }

  #symbols(reader: EnumType, writer: EnumType): Finding[] {
    if (reader.default !== null) return [];
    this.#work.spend(writer.symbols.length, 0);
    const symbols = writer.symbols.filter((symbol) => !reader.indexes.has(symbol));
    return symbols.length === 0 ? [] : [{ rule: 'MISSING_ENUM_SYMBOLS', reader, symbols }];
  }
}

function inside(field: string | null, within: readonly Finding[]): Finding[] {
  return within.length === 0 ? [] : [{ field, within }];
}

/** Java never matches an alias in the null namespace if the type itself has a namespace. */
function aliasNames({ name, aliases }: NamedType): string[] {
  return aliases.filter((alias) => alias.namespace !== '' || name.namespace === '').map((alias) => alias.full);
}
