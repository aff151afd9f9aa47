/** Explains the raw values of settings, and orders and filters a list of them. */
import type { ConfigEntry, ConfigSource } from '../../public/configs.ts';
import { formatBytes } from '../ui/format.ts';

export type OwnerType = 'topic' | 'group' | 'broker';
export type Setting = ConfigEntry<ConfigSource | 'group'>;

const DURATION_UNITS = [
  ['day', 86_400_000],
  ['hour', 3_600_000],
  ['minute', 60_000],
  ['second', 1000],
] as const;
const MS_PER_SUFFIX: Readonly<Record<string, number>> = { ms: 1, seconds: 1000, minutes: 60_000, hours: 3_600_000 };
const LONG_MAX = '9223372036854775807';

/** Returns a duration or a size in words, such as "7 days", or null if that would add nothing to the raw value. */
export function readableValue(name: string, value: string | null): string | null {
  if (value === LONG_MAX) return 'unlimited';
  if (value === '-1' && /^(log\.)?retention\./.test(name)) return 'unlimited';
  if (value === null || !/^\d{1,19}$/.test(value)) return null;
  const words = name.split('.');
  const msPerUnit = Object.hasOwn(MS_PER_SUFFIX, words.at(-1)!) ? MS_PER_SUFFIX[words.at(-1)!] : undefined;
  if (msPerUnit !== undefined) return readableDuration(Number(value) * msPerUnit);
  const isSize = words.includes('bytes') || name.endsWith('.buffer.size');
  return isSize && Number(value) >= 1024 ? formatBytes(Number(value)).replace('.0 ', ' ') : null;
}

function readableDuration(durationMs: number): string | null {
  const unit = DURATION_UNITS.find(([, unitMs]) => durationMs >= unitMs);
  if (unit === undefined) return null;
  const count = Math.round((durationMs / unit[1]) * 10) / 10;
  return `${count * unit[1] === durationMs ? '' : 'about '}${count} ${unit[0]}${count === 1 ? '' : 's'}`;
}

/** Returns the values to offer in a menu, or null if the setting takes free text. */
export function choicesOf({ name, type, validValues }: Setting): string[] | null {
  if (type === 'BOOLEAN') return ['true', 'false'];
  if (name.endsWith('cleanup.policy')) return ['delete', 'compact', 'compact,delete'];
  if (type !== 'STRING' || validValues === null || !/^\[[\w-]+(, [\w-]+)+\]$/.test(validValues)) return null;
  return validValues.slice(1, -1).split(', ');
}

/** Whether the value was set at run time on the topic, group or broker that is shown, and can therefore be reverted. */
export function isOverride({ source }: Setting, type: OwnerType): boolean {
  return source === type || (type === 'broker' && source === 'cluster');
}

/**
 * Returns the entries whose names contain every word of the filter. An exact match comes first, then overrides and other
 * non-defaults. Read-only defaults and those without an effect come last.
 */
export function shownEntries(entries: readonly Setting[], type: OwnerType, filter: string): Setting[] {
  const words = filter.toLowerCase().split(/\s+/);
  const rank = (entry: Setting): number => {
    if (entry.name === filter.trim()) return 0;
    if (isOverride(entry, type)) return 1;
    if (entry.source !== 'default') return 2;
    if (entry.ignored) return 5;
    return entry.readOnly ? 4 : 3;
  };
  return entries
    .filter(({ name }) => words.every((word) => name.toLowerCase().includes(word)))
    .sort((a, b) => rank(a) - rank(b));
}
