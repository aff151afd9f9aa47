/** The columns and binary formats that the user has chosen for a topic, and their form in a URL. */
import { BINARY_FORMATS, type BinaryFormat } from '../../../base/binary-formats.ts';

export const COLUMNS_MAX = 10;

export interface Display {
  /** Expressions of the filter language. */
  readonly columns: readonly string[];
  /** The keys are `key`, `value`, and the paths of headers. */
  readonly formats: ReadonlyMap<string, BinaryFormat>;
}

/** Ignores whatever is invalid, because people edit and truncate URLs. */
export function parseDisplay(text: string): Display {
  try {
    const { columns, formats } = JSON.parse(text) as { columns?: unknown; formats?: object };
    const listed = Array.isArray(columns) ? columns.filter((column) => typeof column === 'string') : [];
    return {
      columns: [...new Set(listed)].slice(0, COLUMNS_MAX),
      formats: new Map(Object.entries(formats ?? {}).filter(([, format]) => BINARY_FORMATS.includes(format))),
    };
  } catch {
    return { columns: [], formats: new Map() };
  }
}

/** Returns an empty string if nothing is chosen. */
export function displayText({ columns, formats }: Display): string {
  if (columns.length === 0 && formats.size === 0) return '';
  return JSON.stringify({
    ...(columns.length > 0 && { columns }),
    ...(formats.size > 0 && { formats: Object.fromEntries(formats) }),
  });
}

export function withColumnToggled({ columns, formats }: Display, column: string): Display {
  const others = columns.filter((other) => other !== column);
  return { columns: others.length < columns.length ? others : [...columns, column], formats };
}

export function withFormat(display: Display, path: string, format: BinaryFormat | undefined): Display {
  const formats = new Map(display.formats);
  if (format === undefined) formats.delete(path);
  else formats.set(path, format);
  return { ...display, formats };
}

/** A path is shortened to its last name, unless another column ends with the same one. */
export function headingOf(column: string, columns: readonly string[]): string {
  const nameOf = (path: string): string => {
    const [, member, quoted] = /^\w+(?:\.(\w+)|\["([^"\\]+)"\]|\[\d+\])+$/.exec(path) ?? [];
    return member ?? quoted ?? path;
  };
  return columns.some((other) => other !== column && nameOf(other) === nameOf(column)) ? column : nameOf(column);
}
