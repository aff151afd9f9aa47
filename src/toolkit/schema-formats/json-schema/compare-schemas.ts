/** Compares the structures of two schemas as Confluent's registry does, also where their meaning says otherwise. */
import { shortened } from '../../../base/phrases.ts';
import { type ComparisonOptions, type Direction, type Incompatibility, SchemaError } from '../parsed-schema.ts';
import { type ComparisonContext, compareConstraints, DIFFERENCES_MAX, type Pair } from './compare-constraints.ts';
import { branchMissing, combinationChanged, type Difference, partAdded } from './differences.ts';
import { matchParts } from './match-parts.ts';
import { acceptsAnything, type SchemaNode } from './schema-node.ts';
import { type Part, type Shape, Shapes } from './shapes.ts';
import { StepBudget } from './step-budget.ts';

const LIMITS = { stepsMax: 100_000, depthMax: 400 };
/** Wording a difference takes longer than finding it. */
const STEPS_PER_MISMATCH = 2;
const PATH_LENGTH_MAX = 500;

/** Throws a SchemaError if the comparison is over its limits. */
export function compareSchemas(
  schemas: { newer: SchemaNode; older: SchemaNode },
  direction: Direction,
  { isLenient = false, onWork }: ComparisonOptions = {},
): Incompatibility[] {
  const { newer, older } = schemas;
  const pair = direction === 'backward' ? { reader: newer, writer: older } : { reader: older, writer: newer };
  const comparison = new Comparison(isLenient);
  const differences = comparison.compare(pair);
  onWork?.(comparison.budget.usedFraction);
  return differences.map(({ path, rule, [direction]: [problem, remedy] }) => ({
    path: shortened(`$${path}`, PATH_LENGTH_MAX),
    rule,
    problem,
    remedy,
  }));
}

interface Result {
  differences: readonly Difference[];
  /** Whether a recursive schema has relied on this result, which counts as compatible until it is known. */
  wasRead: boolean;
}

class Comparison implements ComparisonContext {
  readonly budget = new StepBudget(
    LIMITS,
    (limit) =>
      new SchemaError(
        `Comparing the two schemas takes more than ${limit}. Keep the alternatives of large unions in the same order, ` +
          'or register this version under the level NONE.',
      ),
  );
  readonly isLenient: boolean;
  readonly #shapes = new Shapes();
  /** The results by reader and writer. */
  readonly #results = new Map<Shape, Map<Shape, Result>>();
  /** The pairs that were found compatible, in order. */
  readonly #compatible: Pair<Shape>[] = [];

  constructor(isLenient: boolean) {
    this.isLenient = isLenient;
  }

  compare({ reader, writer }: Pair<Shape | SchemaNode>): readonly Difference[] {
    this.budget.spend(0.2);
    if (!('kind' in reader) && acceptsAnything(reader)) return [];
    const pair = { reader: this.#shapes.of(reader), writer: this.#shapes.of(writer) };
    if (pair.reader === pair.writer) return [];
    const results = this.#results.get(pair.reader) ?? new Map<Shape, Result>();
    const known = results.get(pair.writer);
    if (known !== undefined) {
      known.wasRead = true;
      this.budget.spend(known.differences.length / 4);
      return known.differences;
    }
    const result: Result = { differences: [], wasRead: false };
    this.#results.set(pair.reader, results.set(pair.writer, result));
    const earlier = this.#compatible.length;
    this.budget.enter();
    result.differences = this.#compareShapes(pair);
    this.budget.leave();
    if (result.differences.length > 0) this.budget.spend(STEPS_PER_MISMATCH);
    if (result.differences.length === 0) this.#compatible.push(pair);
    else if (result.wasRead) {
      // The pairs inside this one may have passed only because they assumed that it would.
      for (const inner of this.#compatible.splice(earlier)) this.#results.get(inner.reader)!.delete(inner.writer);
    }
    return result.differences;
  }

  #compareShapes(pair: Pair<Shape>): readonly Difference[] {
    const { reader, writer } = pair;
    if (writer.kind === 'plain' && writer.sort === 'nothing') return [];
    if (reader.kind === 'plain' && writer.kind === 'plain') return compareConstraints({ reader, writer }, this);
    const [read, written] = [partsOf(reader), partsOf(writer)];
    if (reader.kind !== 'plain' && writer.kind !== 'plain' && reader.kind !== writer.kind && reader.kind !== 'anyOf') {
      const isTrivial = written.length === 1 || (read.length === 1 && writer.kind === 'allOf');
      if (!isTrivial) return [combinationChanged({ reader: reader.kind, writer: writer.kind })];
    }
    const found = this.#compareParts(pair);
    // The mismatches of single parts would mislead here, as when a typed enum becomes nullable.
    const isRegrouped = found.length > 0 && writer.kind === 'allOf' && reader.kind === 'anyOf';
    return isRegrouped ? [combinationChanged({ reader: reader.kind, writer: writer.kind })] : found;
  }

  #compareParts({ reader, writer }: Pair<Shape>): readonly Difference[] {
    const [read, written] = [partsOf(reader), partsOf(writer)];
    // Conditions may go and alternatives may come. Each remaining part needs a counterpart of its own.
    if (reader.kind === 'allOf' || (writer.kind === 'allOf' && read.length < written.length)) {
      const compare = (need: Part, offer: Part) => this.compare({ reader: need.content, writer: offer.content });
      return this.#match({ needs: read, offers: written }, compare, partAdded);
    }
    const compare = (need: Part, offer: Part) => this.compare({ reader: offer.content, writer: need.content });
    return this.#match({ needs: written, offers: read }, compare, branchMissing);
  }

  #match(
    { needs, offers }: { needs: readonly Part[]; offers: readonly Part[] },
    compare: (need: Part, offer: Part) => readonly Difference[],
    missing: (description: string) => Difference,
  ): readonly Difference[] {
    const fits = (need: number, offer: number) => compare(needs[need]!, offers[offer]!).length === 0;
    const { unmet, unused } = matchParts({ needs: needs.length, offers: offers.length }, fits, this.budget);
    const explain = (need: Part): readonly Difference[] => {
      // The leftover part that differs least is probably the edited one, so its differences name the field.
      const candidates = unused.map((offer) => compare(need, offers[offer]!)).filter((found) => found.length > 0);
      const similar = candidates.filter(
        ([first]) => offers.length === 1 || first!.path !== '' || first!.rule !== 'TYPE_CHANGED',
      );
      return similar.sort((a, b) => distance(a) - distance(b))[0] ?? [missing(this.#shapes.describe(need))];
    };
    return unmet
      .slice(0, DIFFERENCES_MAX)
      .flatMap((need) => explain(needs[need]!))
      .slice(0, DIFFERENCES_MAX);
  }
}

function partsOf(shape: Shape): readonly Part[] {
  return shape.kind === 'plain' ? [{ label: 'definition', content: shape }] : shape.parts;
}

/** A different constant usually marks another alternative of a tagged union. */
function distance(differences: readonly Difference[]): number {
  return differences.length + (differences.some(({ rule }) => rule === 'CONST_CHANGED') ? DIFFERENCES_MAX : 0);
}
