/** The compatibility rules for two schemas that are neither unions nor combinations. The reader may only be looser. */
import { abbreviatedList, quoted } from '../../../base/phrases.ts';
import { compareNumbers, isMultiple } from './decimal.ts';
import * as differences from './differences.ts';
import { propertyStep, shown, type TypeName, typesPhrase } from './json-values.ts';
import { ANYTHING, acceptsAnything, type Bound, type Constraints, resolved, type SchemaNode } from './schema-node.ts';
import type { StepBudget } from './step-budget.ts';

type Difference = differences.Difference;

export interface Pair<Item> {
  readonly reader: Item;
  readonly writer: Item;
}

export interface ComparisonContext {
  readonly budget: StepBudget;
  readonly isLenient: boolean;
  compare(nodes: Pair<SchemaNode>): readonly Difference[];
}

export const DIFFERENCES_MAX = 20;

/** A null list of types allows all of them. */
export function compareConstraints(
  pair: Pair<Constraints>,
  types: Pair<readonly TypeName[] | null>,
  context: ComparisonContext,
): Difference[] {
  const { reader, writer } = types;
  const isRead = (type: TypeName) => reader!.includes(type) || (type === 'integer' && reader!.includes('number'));
  if (reader !== null && writer?.every(isRead) !== true) {
    const phrase = (names: readonly TypeName[] | null) =>
      names === null ? 'any value' : typesPhrase(names) || 'no value';
    return [differences.typeChanged({ reader: phrase(reader), writer: phrase(writer) })];
  }
  return new ConstraintComparison(pair, context).run((type) => writer?.includes(type) ?? true);
}

class ConstraintComparison {
  readonly #reader: Constraints;
  readonly #writer: Constraints;
  readonly #context: ComparisonContext;
  readonly #found: Difference[] = [];

  constructor({ reader, writer }: Pair<Constraints>, context: ComparisonContext) {
    this.#reader = reader;
    this.#writer = writer;
    this.#context = context;
  }

  run(isWritten: (type: TypeName) => boolean): Difference[] {
    this.#values();
    if (isWritten('number') || isWritten('integer')) this.#numbers();
    if (isWritten('string')) this.#strings();
    if (isWritten('array')) this.#arrays();
    if (isWritten('object')) this.#objects();
    this.#conditions();
    return this.#found;
  }

  #add(difference: Difference, step = ''): void {
    if (this.#found.length < DIFFERENCES_MAX) this.#found.push({ ...difference, path: step + difference.path });
  }

  #descend(step: string, reader = ANYTHING, writer = ANYTHING): void {
    for (const difference of this.#context.compare({ reader, writer })) this.#add(difference, step);
  }

  #narrowed(keyword: string, reader: string, writer?: string): void {
    const written = (value: string) => `"${keyword}": ${value}`;
    this.#add(differences.narrowed(keyword, { reader: written(reader), writer: writer && written(writer) }));
  }

  #values(): void {
    const [allowed, written] = [this.#reader.values, this.#writer.values];
    if (allowed === undefined) return;
    const keyword = this.#reader.isConst ? 'const' : 'enum';
    if (written === undefined) {
      this.#add(differences.narrowed(keyword, { reader: `"${keyword}"`, writer: undefined }));
      return;
    }
    for (const key of written.keys()) this.#context.budget.spendOnText(key.length + 8);
    const missing = [...written].filter(([key]) => !allowed.has(key)).map(([, value]) => shown(value));
    if (missing.length > 0) this.#add(differences.valuesMissing(keyword, abbreviatedList(missing)));
  }

  #numbers(): void {
    for (const [keyword, sign] of [
      ['minimum', 1],
      ['maximum', -1],
    ] as const) {
      const [reader, writer] = [this.#reader[keyword], this.#writer[keyword]];
      if (reader === undefined) continue;
      const order = writer === undefined ? 1 : sign * compareNumbers(reader.limit, writer.limit);
      if (order < 0 || (order === 0 && (!reader.isExclusive || writer!.isExclusive))) continue;
      const text = ({ limit, isExclusive }: Bound) => `${shown(limit)}${isExclusive ? ' (exclusive)' : ''}`;
      this.#narrowed(keyword, text(reader), writer && text(writer));
    }
    const [divisor, written] = [this.#reader.multipleOf, this.#writer.multipleOf];
    if (divisor === undefined) return;
    this.#context.budget.spendOnText(divisor.text.length + (written?.text.length ?? 0));
    if (written === undefined || !isMultiple(written, { divisor })) {
      this.#narrowed('multipleOf', shown(divisor), written && shown(written));
    }
  }

  #counts(noun: 'Length' | 'Items' | 'Properties' | 'Contains'): void {
    for (const [keyword, sign] of [
      [`min${noun}`, 1],
      [`max${noun}`, -1],
    ] as const) {
      const [reader, writer] = [this.#reader.counts[keyword], this.#writer.counts[keyword]];
      if (reader === undefined || (writer !== undefined && sign * compareNumbers(reader, writer) <= 0)) continue;
      this.#narrowed(keyword, shown(reader), writer && shown(writer));
    }
  }

  #strings(): void {
    this.#counts('Length');
    const [reader, writer] = [this.#reader.pattern?.source, this.#writer.pattern?.source];
    this.#context.budget.spendOnText(reader?.length ?? 0);
    if (reader === undefined || reader === writer) return;
    this.#narrowed('pattern', quoted(reader), writer === undefined ? undefined : quoted(writer));
  }

  #arrays(): void {
    const [reader, writer] = [this.#reader, this.#writer];
    this.#counts('Items');
    this.#counts('Contains');
    if (reader.uniqueItems && !writer.uniqueItems) this.#narrowed('uniqueItems', 'true');
    const restOf = ({ items, subschemas }: Constraints) => items ?? subschemas.unevaluatedItems ?? ANYTHING;
    const rest = { reader: restOf(reader), writer: restOf(writer) };
    const length = Math.max(reader.prefixItems?.length ?? 0, writer.prefixItems?.length ?? 0);
    for (let index = 0; index < length; index++) {
      const declared = { reader: reader.prefixItems?.[index], writer: writer.prefixItems?.[index] };
      this.#member({ kind: 'ITEM', phrase: `the item at index ${index}` }, `[${index}]`, declared, rest);
    }
    this.#rest('ITEM', '[*]', rest);
    const { contains } = reader.subschemas;
    if (contains === undefined) return;
    if (writer.subschemas.contains !== undefined) this.#descend('[*]', contains, writer.subschemas.contains);
    else this.#add(differences.narrowed('contains', { reader: '"contains"', writer: undefined }));
  }

  #objects(): void {
    const [reader, writer] = [this.#reader, this.#writer];
    const { budget } = this.#context;
    this.#counts('Properties');
    const restOf = ({ subschemas }: Constraints) =>
      subschemas.additionalProperties ?? subschemas.unevaluatedProperties ?? ANYTHING;
    const rest = { reader: restOf(reader), writer: restOf(writer) };
    for (const name of namesOf(reader.properties, writer.properties)) this.#property(name, rest);
    for (const source of namesOf(reader.patternProperties, writer.patternProperties)) {
      const [read, written] = [reader, writer].map(({ patternProperties }) => patternProperties?.get(source)?.schema);
      const member = { kind: 'PROPERTY', phrase: `the properties that match ${quoted(source)}` } as const;
      this.#member(member, '.*', { reader: read, writer: written }, rest);
    }
    this.#rest('PROPERTY', '.*', rest);
    for (const name of reader.required ?? []) {
      budget.spend(1);
      const property = reader.properties?.get(name);
      if (writer.required?.has(name) || property?.hasDefault || property?.aliasOf?.hasDefault) continue;
      this.#add(differences.requiredAdded(name), propertyStep(name));
    }
    for (const [name, names] of reader.dependentRequired ?? []) {
      budget.spend(1 + names.size);
      const needed = [...names].find((other) => !writer.dependentRequired?.get(name)?.has(other));
      if (needed !== undefined) this.#add(differences.dependencyAdded({ name, needed }), propertyStep(name));
    }
    for (const [name, schema] of reader.dependentSchemas ?? []) {
      this.#descend('', schema, writer.dependentSchemas?.get(name));
    }
    this.#descend('.(property names)', reader.subschemas.propertyNames, writer.subschemas.propertyNames);
  }

  /** A schema that does not declare the property applies the patterns that match its name, or else its `rest`. */
  #property(name: string, rest: Pair<SchemaNode>): void {
    const { budget } = this.#context;
    const declared = { reader: this.#reader.properties?.get(name), writer: this.#writer.properties?.get(name) };
    if (declared.reader !== undefined && declared.writer !== undefined) {
      // This is the usual case, so nothing is worded until there is a difference.
      budget.spend(1);
      if (resolved(declared.writer).isFalse) return;
      for (const found of this.#context.compare({ reader: declared.reader, writer: declared.writer }))
        this.#add(found, propertyStep(name));
      return;
    }
    const member = { kind: 'PROPERTY', phrase: `the property ${quoted(name)}` } as const;
    const step = propertyStep(name);
    const other = declared.reader === undefined ? this.#reader : this.#writer;
    const covering = [...(other.patternProperties?.values() ?? [])].filter(({ pattern }) => pattern.test(name, budget));
    if (covering.length === 0) this.#member(member, step, declared, rest);
    for (const { schema } of covering) this.#descend(step, declared.reader ?? schema, declared.writer ?? schema);
  }

  #member(
    member: differences.Member,
    step: string,
    declared: Pair<SchemaNode | undefined>,
    rest: Pair<SchemaNode>,
  ): void {
    const [reader, writer] = [declared.reader ?? rest.reader, declared.writer ?? rest.writer];
    this.#context.budget.spend(1);
    if (acceptsAnything(reader) || resolved(writer).isFalse) return;
    const isAddedToOpen = declared.writer === undefined && acceptsAnything(writer);
    const isRemovedFromClosed = declared.reader === undefined && resolved(reader).isFalse;
    if (!isAddedToOpen && !isRemovedFromClosed) this.#descend(step, reader, writer);
    else if (!this.#context.isLenient || member.kind !== 'PROPERTY') {
      this.#add(isAddedToOpen ? differences.addedToOpen(member) : differences.removedFromClosed(member), step);
    }
  }

  #rest(kind: differences.Member['kind'], step: string, { reader, writer }: Pair<SchemaNode>): void {
    if (resolved(reader).isFalse && !resolved(writer).isFalse) this.#add(differences.closed(kind));
    else this.#descend(step, reader, writer);
  }

  #conditions(): void {
    const [reader, writer] = [this.#reader.subschemas, this.#writer.subschemas];
    const covers = (wide: SchemaNode, narrow: SchemaNode) =>
      this.#context.compare({ reader: wide, writer: narrow }).length === 0;
    for (const keyword of ['not', 'if'] as const) {
      const [read, written] = [reader[keyword], writer[keyword]];
      if (read === undefined) continue;
      if (written === undefined)
        this.#add(differences.narrowed(keyword, { reader: `"${keyword}"`, writer: undefined }));
      // A reader is looser if its `not` excludes less. An `if` must select the same values in both.
      else if (!covers(written, read) || (keyword === 'if' && !covers(read, written)))
        this.#add(differences.conditionChanged(keyword));
      else if (keyword === 'if')
        for (const branch of ['then', 'else'] as const) this.#descend('', reader[branch], writer[branch]);
    }
  }
}

function namesOf(...maps: (ReadonlyMap<string, unknown> | undefined)[]): Set<string> {
  return new Set(maps.flatMap((map) => [...(map?.keys() ?? [])]));
}
