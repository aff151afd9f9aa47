/** The figures of a smoke run mean nothing, so the harness omits the work that only makes them accurate. */
let isSmoke = false;

export function beginSmokeRun(): void {
  isSmoke = true;
}

export function isSmokeRun(): boolean {
  return isSmoke;
}

/** The optimizing compiler takes much of the CPU time of a short-lived JVM, so a smoke run turns it off. */
export function jvmOptionsOf(options: readonly string[]): string[] {
  return isSmoke ? [...options, '-XX:TieredStopAtLevel=1'] : [...options];
}
