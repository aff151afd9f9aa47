/** Turns lines of the form `[headers TAB][key TAB]value` into records. */

import { javaSplit } from '../../../base/java-split.ts';
import { quoted } from '../../../base/phrases.ts';
import type { EncodedRecord } from '../../../toolkit/client/records/encoded-record.ts';
import { invalid } from '../../../toolkit/public/errors.ts';
import { splitInput } from '../../client/split-input.ts';
import { isOn, type Properties } from './properties.ts';

const SEPARATORS = {
  'key.separator': '\t',
  'headers.delimiter': '\t',
  'headers.separator': ',',
  'headers.key.separator': ':',
};
type Separator = keyof typeof SEPARATORS;

export const READER_PROPERTIES = [
  'parse.key',
  'parse.headers',
  'ignore.error',
  'null.marker',
  ...Object.keys(SEPARATORS),
];

/** Yields the lines that each chunk completes. As in Java, a lone CR also ends a line, and invalid UTF-8 is replaced. */
export async function* linesOf(input: AsyncIterable<Buffer>): AsyncGenerator<string[]> {
  for await (const lines of splitInput(input, Buffer.from('\n'))) {
    const texts = lines.map((line) => line.toString());
    yield texts.some((text) => text.includes('\r'))
      ? texts.flatMap((text) => text.replace(/\r$/, '').split('\r'))
      : texts;
  }
}

export function lineParser(properties: Properties): (line: string, lineNumber: number) => EncodedRecord {
  const separator = (name: Separator): string => properties.get(name) ?? SEPARATORS[name];
  const [parsesHeaders, parsesKey, ignoresErrors] = ['parse.headers', 'parse.key', 'ignore.error'].map((name) =>
    isOn(properties, name),
  );
  const nullMarker = properties.get('null.marker');
  refuseAmbiguity(separator, nullMarker);
  const splitHeaders = headerSplitter(separator('headers.separator'));
  const bytesOf = (text: string | null): Buffer | null =>
    text === null || text === nullMarker ? null : Buffer.from(text);
  return (line, lineNumber) => {
    const split = (text: string, name: Separator): [string, string] | null => {
      const mark = separator(name);
      const at = text.indexOf(mark);
      if (at >= 0) return [text.slice(0, at), text.slice(at + mark.length)];
      if (ignoresErrors) return null;
      throw invalid(
        `Line ${lineNumber} has no ${name} (${JSON.stringify(mark)}) in ${quoted(text)}. Add it, or set ignore.error=true.`,
      );
    };
    const [headerText, rest] = (parsesHeaders && split(line, 'headers.delimiter')) || [null, line];
    const [key, value] = (parsesKey && split(rest, 'key.separator')) || [null, rest];
    const pairs = headerText === null || headerText === nullMarker ? [] : splitHeaders(headerText);
    const headers = pairs.map((pair) => {
      const [name, item] = split(pair, 'headers.key.separator') ?? [pair, null];
      if (item !== null && name === nullMarker)
        throw invalid(`Line ${lineNumber} has the null.marker as a header's name, which cannot be null.`);
      return [name, bytesOf(item)] as const;
    });
    return { key: bytesOf(key), value: bytesOf(value), headers };
  };
}

function refuseAmbiguity(separator: (name: Separator) => string, nullMarker: string | undefined): void {
  const owners = new Map([[nullMarker, 'null.marker']]);
  for (const name of Object.keys(SEPARATORS) as Separator[]) {
    const owner = owners.get(separator(name));
    if (owner !== undefined) throw invalid(`${owner} and ${name} must differ.`);
    if (name !== 'key.separator') owners.set(separator(name), name);
  }
}

/** Kafka reads this one separator as a regular expression. */
function headerSplitter(separator: string): (text: string) => string[] {
  try {
    const pattern = new RegExp(separator, 'g');
    // A line cannot contain a line feed, so that can stand for the matches.
    return (text) => javaSplit(text.replace(pattern, '\n'), '\n');
  } catch {
    throw invalid(
      `headers.separator must be a regular expression, but is ${quoted(separator)}. Escape it with a backslash.`,
    );
  }
}
