/** Opens a topic for the delivery check, and says which of its records the check cannot see. */
import { pause } from '../../../base/abortable-waits.ts';
import { quoted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';
import type { ClientSession } from '../client-session.ts';
import { topicTarget } from '../configs/config-target.ts';
import { describeConfigs } from '../configs/describe-configs.ts';
import { EARLIEST, LATEST } from '../log-offsets.ts';
import { listed } from '../phrases.ts';
import { partitionOffsets } from '../records/partition-requests.ts';
import { awaitMarkers } from '../records/pending-markers.ts';
import { Reader } from '../records/reader.ts';

const TRANSACTION_POLL_MS = 50;

export interface TopicScan {
  readonly reader: Reader;
  /** Whether an open transaction hides records. */
  readonly isBlocked: boolean;
  /** Call this after reading, because retention may delete records meanwhile. */
  hiddenRecords(): Promise<string[]>;
}

/** Waits until `waitUntilMs` for the transactions that are open now. */
export async function openScan(session: ClientSession, topic: string, waitUntilMs: number): Promise<TopicScan> {
  await awaitMarkers(session, topic);
  // These are read first, so that only an open transaction can make the reader end below them.
  const highWatermarks = await offsetsOf(session, topic, LATEST);
  const blockedOf = ({ progress }: Reader) =>
    progress.filter(({ partition, endOffset }) => endOffset < (highWatermarks.get(partition) ?? 0));
  let reader = await Reader.open(session, { topic });
  while (blockedOf(reader).length > 0 && session.clock.monotonicMs() < waitUntilMs) {
    await pause(session, TRANSACTION_POLL_MS);
    reader = await Reader.open(session, { topic });
  }
  const blocked = blockedOf(reader).map(({ partition, endOffset }) => `${topic}-${partition} from offset ${endOffset}`);

  return {
    reader,
    isBlocked: blocked.length > 0,
    async hiddenRecords() {
      const notes: string[] = [];
      if (blocked.length > 0)
        notes.push(`An open transaction hides ${listed(blocked, String)}. Check again when it has ended.`);
      const trimmed = await trimmedStarts(session, topic);
      if (trimmed.length > 0) {
        const places = listed(trimmed, ([partition, offset]) => `${topic}-${partition} before offset ${offset}`);
        notes.push(`Records have been deleted from ${places}, so the check did not see them.`);
      }
      if (await isCompacted(session, topic)) {
        notes.push(`Topic ${quoted(topic)} is compacted, so earlier records of a key may be gone.`);
      }
      return notes;
    },
  };
}

/** The records that a reset deleted belong to an earlier test, so the check does not miss them. */
async function trimmedStarts(session: ClientSession, topic: string): Promise<[partition: number, offset: number][]> {
  const starts = [...(await offsetsOf(session, topic, EARLIEST))].filter(([, offset]) => offset > 0);
  if (starts.length === 0) return [];
  const resetOffsets = await session.client.insight?.home?.resetOffsets(topic);
  return starts.filter(([partition, offset]) => offset > (resetOffsets?.get(partition) ?? 0));
}

function offsetsOf({ client }: ClientSession, name: string, timestamp: number): Promise<Map<number, number>> {
  return client.retrying(async () => {
    const topic = await client.topic(name);
    const partitions = topic.partitions.map(({ partitionIndex }) => partitionIndex);
    return partitionOffsets(client, topic, { partitions, timestamp, isolation: 'read_uncommitted' });
  });
}

/** The check needs only Read, so a caller who may not see the settings gets no note. */
async function isCompacted(session: ClientSession, topic: string): Promise<boolean> {
  if (session.permissions?.().allowsSilently('DESCRIBE_CONFIGS', 'TOPIC', topic) === false) return false;
  try {
    const entries = await describeConfigs(session, await topicTarget(session, topic));
    return entries.some(({ name, value }) => name === 'cleanup.policy' && value?.includes('compact'));
  } catch (error) {
    if (error instanceof TestkitError && error.code === 'OTTLA_NOT_AUTHORIZED') return false;
    throw error;
  }
}
