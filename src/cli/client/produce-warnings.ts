/** The warnings of `ottla produce` about its input. Each appears once, and none changes what is written. */
import { quoted } from '../../base/phrases.ts';
import { flagWith, ottlaClient, wording } from '../../base/suggestion.ts';
import type { EncodedRecord } from '../../toolkit/client/records/encoded-record.ts';
import { expiredRecordFinder, opensJsonDocument } from '../../toolkit/client/records/input-mistakes.ts';
import type { Context } from './context.ts';

export function expiryWarner(
  { session, output }: Context,
  topic: string,
): (records: readonly EncodedRecord[], nameOf: (index: number) => string) => Promise<void> {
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

/** Passes the lines on, and checks the first one that is not empty. */
export async function* warningOfSplitJson(
  { output }: Context,
  input: AsyncIterable<Buffer[]>,
): AsyncGenerator<Buffer[]> {
  let first: Buffer | undefined;
  for await (const lines of input) {
    if (first === undefined) {
      first = lines.find(({ length }) => length > 0);
      if (first !== undefined && opensJsonDocument(first))
        output.warn(
          "The input looks like JSON that spans several lines, but each line becomes a record. To write it as one record, add --delimiter ''. For one record per document, pipe it through jq -c . (or jq -c '.[]' for the items of an array).",
        );
    }
    yield lines;
  }
}
