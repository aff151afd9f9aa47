/** Turns lines of the form `[headers TAB][key TAB]value` into records. */

import { isUtf8 } from 'node:buffer';
import { javaSplit } from '../../../base/java-split.ts';
import { quoted } from '../../../base/phrases.ts';
import { type EncodedRecord, NO_HEADERS } from '../../../toolkit/client/records/encoded-record.ts';
import { invalid } from '../../../toolkit/public/errors.ts';
import { CARRIAGE_RETURN, needleOf, textLines } from '../../client/input/split-input.ts';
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
export async function* linesOf(input: AsyncIterable<Buffer>): AsyncGenerator<Buffer[]> {
  for await (const lines of textLines(input)) {
    yield lines.every((line) => isUtf8(line) && !line.includes(CARRIAGE_RETURN))
      ? lines
      : lines.flatMap((line) => line.toString().split('\r')).map((text) => Buffer.from(text));
  }
}

export function lineParser(properties: Properties): (line: Buffer, lineNumber: number) => EncodedRecord {
  const separator = (name: Separator): string => properties.get(name) ?? SEPARATORS[name];
  const [parsesHeaders, parsesKey, ignoresErrors] = ['parse.headers', 'parse.key', 'ignore.error'].map((name) =>
    isOn(properties, name),
  );
  const nullMarker = properties.get('null.marker');
  refuseAmbiguity(separator, nullMarker);
  const nullBytes = nullMarker === undefined ? null : Buffer.from(nullMarker);
  const orNull = (bytes: Buffer | null): Buffer | null => (bytes === null || nullBytes?.equals(bytes) ? null : bytes);

  const splitterAt = (name: Separator) => {
    const mark = Buffer.from(separator(name));
    const needle = needleOf(mark);
    return (bytes: Buffer, lineNumber: number): [Buffer, Buffer] | null => {
      const at = bytes.indexOf(needle);
      if (at >= 0) return [bytes.subarray(0, at), bytes.subarray(at + mark.length)];
      if (ignoresErrors) return null;
      throw invalid(
        `Line ${lineNumber} has no ${name} (${JSON.stringify(separator(name))}) in ${quoted(bytes.toString())}. Add it, or set ignore.error=true.`,
      );
    };
  };
  const splitAfterHeaders = splitterAt('headers.delimiter');
  const splitAfterKey = splitterAt('key.separator');
  const splitAfterName = splitterAt('headers.key.separator');
  const splitHeaders = headerSplitter(separator('headers.separator'));

  const headersIn = (bytes: Buffer, lineNumber: number): EncodedRecord['headers'] =>
    splitHeaders(bytes.toString()).map((pair) => {
      const [name, item] = splitAfterName(Buffer.from(pair), lineNumber) ?? [pair, null];
      if (item !== null && name.toString() === nullMarker)
        throw invalid(`Line ${lineNumber} has the null.marker as a header's name, which cannot be null.`);
      return [name.toString(), orNull(item)];
    });

  return (line, lineNumber) => {
    const withHeaders = parsesHeaders ? splitAfterHeaders(line, lineNumber) : null;
    const rest = withHeaders?.[1] ?? line;
    const withKey = parsesKey ? splitAfterKey(rest, lineNumber) : null;
    const headerBytes = orNull(withHeaders?.[0] ?? null);
    const headers = headerBytes === null ? NO_HEADERS : headersIn(headerBytes, lineNumber);
    return { key: orNull(withKey?.[0] ?? null), value: orNull(withKey?.[1] ?? rest), headers };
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
