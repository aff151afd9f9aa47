/** Settings that only earlier releases of Kafka accept. Their refusal names the emulation that accepts them. */

/** The minimums that have been raised, each with its old value and a release that has it. */
const EARLIER_MINIMUMS: ReadonlyMap<string, readonly [minimum: number, release: string]> = new Map([
  ['segment.bytes', [14, '3.9']],
  ['log.segment.bytes', [14, '3.9']],
  ['segment.index.bytes', [0, '3.2']],
  ['flush.messages', [0, '3.2']],
]);

export const EMULATION_HINT = /To allow it, set the emulate option to \d\.\d(?=\.$)/;

export function emulationHint(release: string): string {
  return ` To allow it, set the emulate option to ${release}.`;
}

/** Returns the hint for a value that was refused, or an empty string if every release refuses it. */
export function earlierMinimumHint(name: string, value: string | null): string {
  const earlier = EARLIER_MINIMUMS.get(name);
  return earlier && /^\d{1,7}$/.test(value ?? '') && Number(value) >= earlier[0] ? emulationHint(earlier[1]) : '';
}
