/** Judges a history that has no run without faults to learn from. */
import { counted, quoted } from '../../../base/phrases.ts';
import type { DeliveryCheck } from '../../public/delivery.ts';
import type { Comparison } from './comparison.ts';
import { type Copies, Expectation, isDeadLetterName, saysDeadLetters, sizeOf } from './expectation.ts';
import type { Findings } from './ledger.ts';

/** Two topics that share most inputs of one, but not all of both. Either one has lost some, or it gets only some. */
interface Overlap {
  readonly topics: readonly [string, string];
  readonly sharedCount: number;
  readonly differingCount: number;
}

/** `undecided` says why the lack of a violation is no pass. */
export async function judgeHistory(
  comparison: Comparison,
  { ordered, id }: DeliveryCheck,
): Promise<{ findings: Findings; undecided: string | null }> {
  const { expectation, overlap } = inferExpectation(comparison.inputCounts());
  // Two topics with the same inputs may also be routes that should exclude each other, so every record counts.
  const findings = await comparison.findings((copies) => {
    const { times, isOrdinary } = expectation.arrivalOf(copies);
    return { times: times === 0 ? 0 : sizeOf(copies), isOrdinary };
  });

  if (overlap !== null) return { findings, undecided: overlapText(overlap) };
  if (ordered !== true || comparison.hasComparedOrder) return { findings, undecided: null };
  const remedy = id === undefined ? 'Identify the records by a header or an expression, and give' : 'Give';
  return {
    findings,
    undecided: `Could not verify the order, because no two inputs have the same key and arrived in the same partition. ${remedy} several inputs one key.`,
  };
}

/** Such a topic may be a route that no input took, or a copy that has lost them all. */
export function unusedTopicNotes(comparison: Comparison, to: readonly string[]): string[] {
  const inputCounts = comparison.inputCounts();
  return to
    .filter((topic) => !isDeadLetterName(topic) && !inputCounts.some(([copies]) => copies.has(topic)))
    .map((topic) => `No input has an output in ${quoted(topic)}. If every input should, verify that topic alone.`);
}

function overlapText({ topics, sharedCount, differingCount }: Overlap): string {
  return (
    `Could not verify delivery, because ${topics.map(quoted).join(' and ')} share ${counted(sharedCount, 'input')}, but differ in ${differingCount}, ` +
    'which may or may not be lost. Verify each alone, with a filter if it should get only some inputs. Routes that divide the inputs belong in one call, and a retry topic in none.'
  );
}

/** How many inputs have each combination of copies. */
type InputCounts = readonly (readonly [Copies, number])[];

/** Returns how many inputs each topic shares with each other, and with itself. */
function sharedCounts(inputCounts: InputCounts): Map<string, Map<string, number>> {
  const shared = new Map<string, Map<string, number>>();
  for (const [copies, count] of inputCounts) {
    for (const name of copies.keys()) {
      const row = shared.getOrInsertComputed(name, () => new Map());
      for (const other of copies.keys()) row.set(other, (row.get(other) ?? 0) + count);
    }
  }
  return shared;
}

/** A topic such as `errors` is an ordinary output if it has most inputs. */
function deadLetterTopics(inputCounts: InputCounts): string[] {
  const total = inputCounts.reduce((sum, [, count]) => sum + count, 0);
  return Array.from(sharedCounts(inputCounts)).flatMap(([name, row]) =>
    saysDeadLetters(name) || (isDeadLetterName(name) && 2 * row.get(name)! <= total) ? name : [],
  );
}

function inferExpectation(inputCounts: InputCounts): { expectation: Expectation; overlap: Overlap | null } {
  // A dead letter explains why an input is missing elsewhere.
  const deadLetters = deadLetterTopics(inputCounts);
  const shared = sharedCounts(inputCounts.filter(([copies]) => !deadLetters.some((name) => copies.has(name))));

  let overlap: Overlap | null = null;
  const patterns = [...shared].map(([name, row]) => {
    const pattern = new Map<string, number>();
    for (const [other, sharedCount] of row) {
      const sizes = [row.get(name)!, shared.get(other)!.get(other)!] as const;
      const differingCount = sizes[0] + sizes[1] - 2 * sharedCount;
      if (differingCount === 0) pattern.set(other, 1);
      else if (2 * sharedCount > Math.min(...sizes)) overlap ??= { topics: [name, other], sharedCount, differingCount };
    }
    return pattern;
  });
  return { expectation: new Expectation(patterns), overlap };
}
