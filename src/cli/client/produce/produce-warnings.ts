/** The warnings of `ottla produce` about its input. Each appears once, and none changes the records. */
import { quoted } from '../../../base/phrases.ts';
import { flagWith, ottlaClient, wording } from '../../../base/suggestion.ts';
import type { EncodedRecord } from '../../../toolkit/client/records/encoded-record.ts';
import { opensJsonDocument } from '../../../toolkit/client/records/input-mistakes.ts';
import {
  expiredRecordFinder,
  oldRecordKeeper,
  UNLIMITED_RETENTION_NOTE,
} from '../../../toolkit/client/records/old-records.ts';
import type { Context } from '../context.ts';
import { CARRIAGE_RETURN, MARK, textLines } from '../input/split-input.ts';

const SPLIT_JSON =
  "The input looks like JSON that spans several lines, but each line becomes a record. To write it as one record, add --delimiter ''. For one record per document, pipe it through jq -c . (or jq -c '.[]' for the items of an array).";
const UNSPLIT_LINES =
  "A line has several carriage returns, which are written as data. If they end your records, add --delimiter '\\r'.";
const JOINED_FILES =
  'A line has a byte order mark inside it, which is written as data. If you have concatenated files, end each with a line break.';

/** Must be called before each write. */
type ExpiryCheck = (records: readonly EncodedRecord[], nameOf: (index: number) => string) => Promise<void>;

/** For a topic that the command has created. */
export function expiryPreventer({ session, output }: Context, topic: string): ExpiryCheck {
  const keep = oldRecordKeeper(session, topic);
  return async (records, nameOf) => {
    if (await keep(records, nameOf)) output.warn(UNLIMITED_RETENTION_NOTE);
  };
}

export function expiryWarner({ session, output }: Context, topic: string): ExpiryCheck {
  const findExpired = expiredRecordFinder(session, topic);
  let hasWarned = false;
  return async (records, nameOf) => {
    const index = hasWarned ? -1 : await findExpired(records);
    if (index < 0) return;
    hasWarned = true;
    const keep = ottlaClient('configs', 'set', ...flagWith('--topic', topic), 'retention.ms=-1');
    output.warn(
      wording`The timestamp of ${nameOf(index)} is older than the retention.ms of ${quoted(topic)}, so retention may soon delete such records. Write them without timestamps, or turn off the topic's time limit: ${keep}`,
    );
  };
}

/** Yields the lines of a text, and warns if they are probably not the records that were meant. */
export async function* checkedLines({ output }: Context, input: AsyncIterable<Buffer>): AsyncGenerator<Buffer[]> {
  const warned = new Set<string>();
  const warnOnce = (warning: string): void => {
    if (!warned.has(warning)) output.warn(warning);
    warned.add(warning);
  };

  // Searching a chunk is much faster than searching each of its lines.
  let hasLoneReturn = false;
  async function* searched(): AsyncGenerator<Buffer> {
    for await (const chunk of input) {
      hasLoneReturn ||= chunk.includes(CARRIAGE_RETURN) && /\r[^\r\n]/.test(chunk.toString('latin1'));
      if (chunk.includes(MARK) && /[^\r\n\ufeff]\ufeff/.test(chunk.toString())) warnOnce(JOINED_FILES);
      yield chunk;
    }
  }

  let first: Buffer | undefined;
  for await (const found of textLines(searched())) {
    // A program that writes CRLF to a text stream on Windows doubles the CR.
    const lines = found.map((line) => (line[line.length - 1] === CARRIAGE_RETURN ? line.subarray(0, -1) : line));
    if (first === undefined) {
      first = lines.find(({ length }) => length > 0);
      if (first !== undefined && opensJsonDocument(first)) warnOnce(SPLIT_JSON);
    }
    if (hasLoneReturn && found.some(hasSeveralReturns)) warnOnce(UNSPLIT_LINES);
    yield lines;
  }
}

function hasSeveralReturns(line: Buffer): boolean {
  return line.indexOf(CARRIAGE_RETURN) !== line.lastIndexOf(CARRIAGE_RETURN);
}
