/** Writes ascending partition numbers with runs of three or more as ranges, as in "0–3, 5, 6". */
export function partitionRanges(partitions: readonly number[]): string {
  const runs: number[][] = [];
  for (const partition of partitions) {
    const run = runs.at(-1);
    if (run?.at(-1) === partition - 1) run.push(partition);
    else runs.push([partition]);
  }
  return runs.map((run) => (run.length < 3 ? run.join(', ') : `${run[0]}–${run.at(-1)}`)).join(', ');
}
