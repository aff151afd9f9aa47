/**
 * Parses a Java properties file. A name and its value are separated by `=`, `:` or white space. The parser supports
 * comments, lines continued by a backslash, and the escapes \t \n \r \f \uXXXX. If a name occurs twice, its last value
 * wins.
 */
import { ConfigError } from '../config-key.ts';

export function parseProperties(text: string): Map<string, string> {
  return new Map(propertyEntries(text).map(({ name, value }) => [name, value]));
}

/** `line` is the number of the entry's first line. */
export function propertyEntries(text: string): { name: string; value: string; line: number }[] {
  return [...logicalLines(text)].map(([line, content]) => {
    try {
      return { ...splitLine(content), line };
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      throw new ConfigError(`Line ${line} ${error.message}; write paths with forward slashes.`);
    }
  });
}

const whiteSpace = ' \t\f';

/** Joins continued lines and drops comments and blank lines. A comment is never continued. */
function* logicalLines(text: string): Generator<[line: number, content: string]> {
  /** The earlier parts of a line that is continued. */
  let parts: string[] = [];
  let first = 0;
  for (const [index, natural] of text.split(/\r\n|\r|\n/).entries()) {
    if (parts.length === 0) first = index + 1;
    const line = natural.replace(/^[ \t\f]+/, '');
    if (parts.length === 0 && (line === '' || line.startsWith('#') || line.startsWith('!'))) continue;
    if (endsInOddBackslashes(line)) {
      parts.push(line.slice(0, -1));
      continue;
    }
    const whole = parts.join('') + line;
    parts = [];
    if (whole !== '') yield [first, whole];
  }
  const rest = parts.join('');
  if (rest !== '') yield [first, rest];
}

function endsInOddBackslashes(line: string): boolean {
  let count = 0;
  while (line[line.length - 1 - count] === '\\') count++;
  return count % 2 === 1;
}

function splitLine(line: string): { name: string; value: string } {
  let end = 0;
  while (end < line.length && !`${whiteSpace}=:`.includes(line[end]!)) end += line[end] === '\\' ? 2 : 1;
  end = Math.min(end, line.length);
  let start = end;
  while (start < line.length && whiteSpace.includes(line[start]!)) start++;
  if (line[start] === '=' || line[start] === ':') {
    start++;
    while (start < line.length && whiteSpace.includes(line[start]!)) start++;
  }
  return { name: unescapeText(line.slice(0, end)), value: unescapeText(line.slice(start)) };
}

const escapes: Readonly<Record<string, string>> = { t: '\t', n: '\n', r: '\r', f: '\f' };

function unescapeText(text: string): string {
  if (!text.includes('\\')) return text;
  return text.replace(
    /\\(?:u([\s\S]{0,4})|([\s\S])|$)/g,
    (_match, hex: string | undefined, char: string | undefined) => {
      if (hex !== undefined) {
        if (!/^[0-9a-fA-F]{4}$/.test(hex)) throw new ConfigError('has a \\u escape without four hexadecimal digits');
        return String.fromCharCode(Number.parseInt(hex, 16));
      }
      return char === undefined ? '' : (escapes[char] ?? char);
    },
  );
}
