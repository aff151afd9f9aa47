/** The compatibility rules for two schemas that are neither unions nor combinations. */
import { abbreviatedList, quoted } from '../../../base/phrases.ts';
import { JsonNumber } from '../../json/exact-json.ts';
import { compareNumbers, isMultiple } from './decimal.ts';
import * as differences from './differences.ts';
import { propertyStep, shown } from './json-values.ts';
import { ANYTHING, acceptsAnything, type Constraints, NOTHING, resolved, type SchemaNode } from './schema-node.ts';
import { type PlainShape, shapePhrase } from './shapes.ts';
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

export function compareConstraints({ reader, writer }: Pair<PlainShape>, context: ComparisonContext): Difference[] {
  if (reader.sort === 'anything') return [];
  if (reader.constraints.isBytes && writer.constraints.isBytes) return [];
  const listsValues = [reader, writer].every(({ sort }) => sort === 'enum' || sort === 'const');
  if (reader.sort !== writer.sort && !listsValues && !(reader.sort === 'number' && writer.sort === 'integer')) {
    return [differences.typeChanged({ reader: shapePhrase(reader), writer: shapePhrase(writer) })];
  }
  return new ConstraintComparison({ reader: reader.constraints, writer: writer.constraints }, context).run(reader.sort);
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

  run(sort: PlainShape['sort']): Difference[] {
    if (sort === 'enum' || sort === 'const') this.#values(sort);
    else if (sort === 'number' || sort === 'integer') this.#numbers();
    else if (sort === 'string') this.#strings();
    else if (sort === 'array') this.#arrays();
    else if (sort === 'object') this.#objects();
    else if (sort === 'not') this.#negation();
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

  #values(keyword: 'enum' | 'const'): void {
    const [allowed, written] = [this.#reader.values!, this.#writer.values!];
    for (const key of written.keys()) this.#context.budget.spendOnText(key.length + 8);
    const missing = [...written].filter(([key]) => !allowed.has(key)).map(([, value]) => shown(value));
    if (missing.length > 0) this.#add(differences.valuesMissing(keyword, abbreviatedList(missing)));
  }

  #numbers(): void {
    for (const [keyword, limit] of Object.entries(this.#reader.bounds))
      this.#limit(keyword, limit, this.#writer.bounds[keyword]);
    for (const keyword of ['minimum', 'maximum'] as const) {
      // Draft 4 makes a bound exclusive with a flag.
      const [read, written] = [this.#reader[keyword], this.#writer[keyword]];
      const isFlagged = read?.isExclusive && read.limit === this.#reader.bounds[keyword];
      if (isFlagged && written?.isExclusive === false && compareNumbers(read.limit, written.limit) === 0) {
        this.#narrowed(keyword, `${shown(read.limit)} (exclusive)`, shown(written.limit));
      }
    }
    const [divisor, written] = [this.#reader.multipleOf, this.#writer.multipleOf];
    if (divisor === undefined) return;
    this.#context.budget.spendOnText(divisor.text.length + (written?.text.length ?? 0));
    if (written === undefined || !isMultiple(written, { divisor })) {
      this.#narrowed('multipleOf', shown(divisor), written && shown(written));
    }
  }

  #counts(noun: 'Length' | 'Items' | 'Contains' | 'Properties'): void {
    for (const keyword of [`min${noun}`, `max${noun}`] as const) {
      const implied = keyword === 'minContains' ? new JsonNumber('1') : undefined;
      this.#limit(keyword, this.#reader.counts[keyword], this.#writer.counts[keyword] ?? implied);
    }
  }

  #limit(keyword: string, reader?: JsonNumber, writer?: JsonNumber): void {
    if (reader === undefined) return;
    const sign = /min/i.test(keyword) ? 1 : -1;
    if (writer === undefined || sign * compareNumbers(reader, writer) > 0)
      this.#narrowed(keyword, shown(reader), writer && shown(writer));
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
    // The schema of a list's items is never compared with that of the items after a tuple.
    const itemsOf = ({ items, subschemas }: Constraints) => items ?? subschemas.unevaluatedItems ?? ANYTHING;
    const listOf = (array: Constraints) => (array.prefixItems === undefined ? itemsOf(array) : ANYTHING);
    const restOf = (array: Constraints) =>
      array.prefixItems === undefined ? (array.idleItems ?? ANYTHING) : itemsOf(array);
    this.#rest('ITEM', '[*]', { reader: listOf(reader), writer: listOf(writer) });
    const rest = { reader: restOf(reader), writer: restOf(writer) };
    const length = Math.max(reader.prefixItems?.length ?? 0, writer.prefixItems?.length ?? 0);
    for (let index = 0; index < length; index++) {
      const declared = { reader: reader.prefixItems?.[index], writer: writer.prefixItems?.[index] };
      this.#member({ kind: 'ITEM', phrase: `the item at index ${index}` }, `[${index}]`, declared, rest);
    }
    this.#rest('ITEM', '[*]', rest);
  }

  #objects(): void {
    const [reader, writer] = [this.#reader, this.#writer];
    const { budget } = this.#context;
    this.#counts('Properties');
    const restOf = ({ subschemas }: Constraints) =>
      subschemas.additionalProperties ?? subschemas.unevaluatedProperties ?? ANYTHING;
    const rest = { reader: restOf(reader), writer: restOf(writer) };
    for (const name of namesOf(reader.properties, writer.properties)) this.#property(name, rest);
    this.#rest('PROPERTY', '.*', rest);
    for (const name of reader.required ?? []) {
      budget.spend(1);
      if (!this.#mayRequire(name, rest.writer)) this.#add(differences.requiredAdded(name), propertyStep(name));
    }
    for (const [name, names] of reader.dependentRequired ?? []) {
      budget.spend(1 + names.size);
      const needed = [...names].find((other) => !writer.dependentRequired?.get(name)?.has(other));
      if (needed !== undefined) this.#add(differences.dependencyAdded({ name, needed }), propertyStep(name));
    }
    for (const [name, schema] of reader.dependentSchemas ?? []) {
      this.#descend('', schema, writer.dependentSchemas?.get(name));
    }
  }

  #mayRequire(name: string, writerRest: SchemaNode): boolean {
    const [property, wasRequired] = [this.#reader.properties?.get(name), this.#writer.required?.has(name) === true];
    if (property === undefined) return wasRequired;
    if (this.#writer.properties?.has(name)) return wasRequired || property.hasDefault === true;

    // A new declaration needs a default, even if the name was required before.
    const wasOpen = undeclaredOf(this.#writer, writerRest) === ANYTHING;
    if (wasOpen && wasRequired && acceptsAnything(property)) return true;
    return property.hasDefault === true && (!wasOpen || this.#context.isLenient || !acceptsAnything(property));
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
    const undeclared = {
      reader: undeclaredOf(this.#reader, rest.reader),
      writer: undeclaredOf(this.#writer, rest.writer),
    };
    if (covering.length === 0) this.#member(member, step, declared, undeclared);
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
    const isAddedToOpen = declared.writer === undefined && writer === ANYTHING;
    const isRemovedFromClosed = declared.reader === undefined && resolved(reader).isFalse;
    if (!isAddedToOpen && !isRemovedFromClosed) this.#descend(step, reader, writer);
    else if (!this.#context.isLenient || member.kind !== 'PROPERTY') {
      this.#add(isAddedToOpen ? differences.addedToOpen(member) : differences.removedFromClosed(member), step);
    }
  }

  #rest(kind: differences.Member['kind'], step: string, { reader, writer }: Pair<SchemaNode>): void {
    if (resolved(writer).isFalse || reader === ANYTHING) return;
    const isExcused = this.#context.isLenient && kind === 'PROPERTY';
    if (resolved(reader).isFalse) {
      if (!isExcused) this.#add(differences.closed(kind));
    } else if (writer !== ANYTHING) this.#descend(step, reader, writer);
    else if (!isExcused) this.#narrowed(kind === 'PROPERTY' ? 'additionalProperties' : 'items', '{…}');
  }

  /** A reader is looser if its `not` excludes less. */
  #negation(): void {
    const swapped = { reader: this.#writer.subschemas.not!, writer: this.#reader.subschemas.not! };
    if (this.#context.compare(swapped).length > 0) this.#add(differences.negationChanged());
  }
}

/** When a property comes or goes, Confluent's registry takes an object that has patterns for a closed one. */
function undeclaredOf({ patternProperties }: Constraints, rest: SchemaNode): SchemaNode {
  return rest === ANYTHING && patternProperties?.size ? NOTHING : rest;
}

function namesOf(...maps: (ReadonlyMap<string, unknown> | undefined)[]): Set<string> {
  return new Set(maps.flatMap((map) => [...(map?.keys() ?? [])]));
}
