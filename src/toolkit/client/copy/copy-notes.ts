/** Says what a copy has left out, whether it has changed the retention, and whether its default partitioner looks wrong. */
import { counted, quoted } from '../../../base/phrases.ts';
import { listed } from '../phrases.ts';
import { UNLIMITED_RETENTION_NOTE } from '../records/old-records.ts';
import { otherPartitionerNote } from '../records/partitioner.ts';
import { blockedSentence } from '../records/pending-markers.ts';
import type { CopyProgress } from './copy-cursor.ts';

export function copyNotes(
  topic: string,
  { blocked, deletions, sampled, partitioners, newTarget }: CopyProgress,
): string[] {
  const notes: string[] = [];
  if (blocked.length > 0) notes.push(`${blockedSentence(topic, blocked)} The copy leaves them out.`);
  if (deletions.length > 0) {
    const places = listed(
      deletions,
      ({ partition, offset, count }) => `${counted(count, 'offset')} of partition ${partition} from offset ${offset}`,
    );
    notes.push(`The copy leaves out what was deleted from topic ${quoted(topic)} before it could be read: ${places}.`);
  }
  if (newTarget === 'unlimited') notes.push(UNLIMITED_RETENTION_NOTE);
  const doubt = sampled === null ? otherPartitionerNote(topic, partitioners) : null;
  return doubt === null ? notes : [...notes, doubt];
}
