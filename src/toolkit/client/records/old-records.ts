/** Finds records whose timestamps are older than their topic's retention, and keeps them in a topic that their writer has created. */
import { quoted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';
import type { ClientSession } from '../client-session.ts';
import { alterConfigs } from '../configs/alter-configs.ts';
import { topicTarget } from '../configs/config-target.ts';
import type { EncodedRecord } from './encoded-record.ts';
import { retentionOf } from './target-topics.ts';

export const UNLIMITED_RETENTION_NOTE =
  'The new topic now has retention.ms=-1, because retention would have deleted the records that have old timestamps.';

/** Must be called before each write. Resolves with true for the write that has made the retention unlimited. */
export type OldRecordKeeper = (
  records: readonly EncodedRecord[],
  nameOf: (index: number) => string,
) => Promise<boolean>;

/** Returns a function that gives the index of the first record that retention may delete at once, or -1. */
export function expiredRecordFinder(
  session: Pick<ClientSession, 'client' | 'clock'>,
  topic: string,
): (records: readonly EncodedRecord[]) => Promise<number> {
  let lookup: Promise<Awaited<ReturnType<typeof retentionOf>> | null> | undefined;
  return async (records) => {
    if (records.every(({ timestamp }) => timestamp === undefined)) return -1;
    // A failed lookup must not fail the write.
    lookup ??= retentionOf(session, topic).catch(() => null);
    const retention = await lookup;
    if (!retention?.isCreateTime) return -1;
    return records.findIndex(({ timestamp = -1 }) => timestamp >= 0 && timestamp < retention.oldestMs);
  };
}

/** Use this only for a topic that the writer has created, because nobody chose the retention of such a topic. */
export function oldRecordKeeper(session: ClientSession, topic: string): OldRecordKeeper {
  const findExpired = expiredRecordFinder(session, topic);
  let isUnlimited = false;
  return async (records, nameOf) => {
    const index = isUnlimited ? -1 : await findExpired(records);
    if (index < 0) return false;
    const target = await topicTarget(session, topic);
    await alterConfigs(session, target, { 'retention.ms': -1 }).catch((cause: unknown) => {
      if (!(cause instanceof TestkitError)) throw cause;
      const problem = `Cannot write ${nameOf(index)}, because it is older than the retention.ms of the new topic ${quoted(topic)}.`;
      const remedy =
        'Have retention.ms=-1 set on the topic before you try again, or write the records without timestamps.';
      throw new TestkitError(cause.code, `${problem} ${cause.message} ${remedy}`, { cause });
    });
    isUnlimited = true;
    return true;
  };
}
