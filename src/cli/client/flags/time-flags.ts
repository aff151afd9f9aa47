/** Reads the dates of flags such as `--since`, and reports the zone that it has assumed. */
import { type Command, InvalidArgumentError } from 'commander';
import type { Output } from '../output/output.ts';

const DATE = /^\d{4}-\d\d-\d\d/;
const ZONE = /[\d ](z|utc?|gmt|[ecmp][sd]t)\b|[T ]\d\d?:[\d:.]+ *([ap]m *)?[+-]\d/i;

/** Returns NaN unless the text is a date. As in JavaScript, a date alone is in UTC, and a time without a zone is local. */
export function parseDate(text: string): number {
  const date = DATE.exec(text)?.[0];
  if (date === undefined) return Number.NaN;
  // Date.parse would move November 31 into December, and a skipped time into the next hour.
  if (new Date(date).getUTCDate() !== Number(date.slice(8))) {
    throw new InvalidArgumentError(`The date ${date} does not exist.`);
  }
  const time = new Date(text);
  const isLocal = text !== date && !ZONE.test(text);
  if (isLocal && time.getTime() - time.getTimezoneOffset() * 60_000 > Date.parse(`${text}Z`) + 60_000) {
    throw new InvalidArgumentError(`That time does not exist in ${localZone()}, because the clocks skip it.`);
  }
  return time.getTime();
}

/** Watches the `<time>` flags that are defined so far. The result must be called after parsing. */
export function watchTimeFlags(root: Command): (output: Output) => void {
  const texts = new Map<string, string>();
  for (const command of [root, ...root.commands]) {
    for (const option of command.options.filter(({ flags }) => flags.endsWith('<time>'))) {
      command.on(`option:${option.name()}`, (text) => texts.set(option.name(), text));
    }
  }
  return (output) => {
    for (const [name, text] of texts) {
      if (!DATE.test(text) || ZONE.test(text)) continue;
      const reading = text.replace(DATE, '') === '' ? 'midnight UTC' : `local time in ${localZone()}`;
      const moment = new Date(text).toISOString().replace('.000', '');
      const advice = 'To choose the zone, give a time that ends in Z or in an offset such as +01:00.';
      output.warn(`--${name} ${text} is read as ${reading}, which is ${moment}. ${advice}`);
    }
  };
}

function localZone(): string {
  return Intl.DateTimeFormat().resolvedOptions().timeZone ?? "this machine's zone";
}
