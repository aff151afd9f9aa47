/** No real name is longer, and the comparison takes time in proportion to the length. */
const COMPARED_LENGTH_MAX = 100;

/**
 * Returns the candidate that is most similar to a mistyped name, ignoring case. Returns null if no candidate is close.
 */
export function closestName(name: string, candidates: Iterable<string>): string | null {
  const typed = name.toLowerCase();
  let best: string | null = null;
  let bestDistance = Math.min(3, Math.max(1, Math.floor(typed.length / 4))) + 1;
  for (const candidate of candidates) {
    const distance = editDistance(typed, candidate.toLowerCase(), bestDistance);
    if (distance < bestDistance) [best, bestDistance] = [candidate, distance];
  }
  return best;
}

/**
 * Returns the candidate with the smallest edit distance, even if it is not close. Returns null if there are no
 * candidates.
 */
export function nearestName(name: string, candidates: readonly string[]): string | null {
  const typed = name.slice(0, COMPARED_LENGTH_MAX);
  let best: string | null = null;
  let bestDistance = Number.POSITIVE_INFINITY;
  for (const candidate of candidates) {
    const distance = editDistance(typed, candidate, bestDistance);
    if (distance < bestDistance) [best, bestDistance] = [candidate, distance];
  }
  return best;
}

/**
 * An insertion, a deletion, a substitution and a swap of two adjacent characters each count as one edit. Returns `bound`
 * as soon as it is certain that the distance is not smaller.
 */
function editDistance(a: string, b: string, bound: number): number {
  if (Math.abs(a.length - b.length) >= bound) return bound;
  let above: number[] = [];
  let row: number[] = [];
  for (let j = 0; j <= b.length; j++) row.push(j);
  for (let i = 1; i <= a.length; i++) {
    const twoAbove = above;
    above = row;
    row = [i];
    let least = i;
    for (let j = 1; j <= b.length; j++) {
      const isSwap = i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1];
      const substitution = above[j - 1]! + (a[i - 1] === b[j - 1] ? 0 : 1);
      row[j] = Math.min(above[j]! + 1, row[j - 1]! + 1, substitution, isSwap ? twoAbove[j - 2]! + 1 : substitution);
      least = Math.min(least, row[j]!);
    }
    if (least >= bound) return bound;
  }
  return row[b.length]!;
}
