// Collects the raw output of a benchmark: each client's command and output, and the figures of each round.
let raw: string[] = [];

export function noteRaw(...lines: readonly string[]): void {
  raw.push(...lines);
}

/** Returns the lines collected since the previous call. */
export function takeRaw(): readonly string[] {
  const taken = raw;
  raw = [];
  return taken;
}
