/** Changes V8's flags in a way that can be undone briefly. V8 rejects a code cache that was created with other flags. */

/** This is the V8 of Node.js 26. Other runtimes get no special treatment, because an unknown flag prints an error. */
export const IS_V8_14: boolean =
  process.versions.v8?.startsWith('14.') && !('Bun' in globalThis || 'Deno' in globalThis);

/** Maps the flag that restores a default to the flag that is in force. */
const changes = new Map<string, string>();

function setFlags(flags: Iterable<string>): void {
  for (const flag of flags) process.getBuiltinModule('node:v8').setFlagsFromString(flag);
}

export function changeV8Flag({ flag, byDefault }: { readonly flag: string; readonly byDefault: string }): void {
  changes.set(byDefault, flag);
  setFlags([flag]);
}

/**
 * A command keeps the records of a fetch until it has written them. V8 would take them for long-lived, and allocate all
 * later ones in the old generation, where they cost a quarter of the CPU time.
 */
export function tuneForShortLivedRecords(): void {
  if (!IS_V8_14) return;
  changeV8Flag({ flag: '--no-allocation-site-pretenuring', byDefault: '--allocation-site-pretenuring' });
}

/** scripts/load.cjs reads and writes code caches through this function. */
export function withDefaultV8Flags<Result>(action: () => Result): Result {
  setFlags(changes.keys());
  try {
    return action();
  } finally {
    setFlags(changes.values());
  }
}
