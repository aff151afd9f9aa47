// The raw output of a bench: what its clients printed, each behind its command, and what its rounds measured.
let raw: string[] = [];

export function noteRaw(...lines: readonly string[]): void {
  raw.push(...lines);
}

/** Since the last call. */
export function takeRaw(): readonly string[] {
  const taken = raw;
  raw = [];
  return taken;
}
