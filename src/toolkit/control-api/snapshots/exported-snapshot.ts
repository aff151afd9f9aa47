/** A snapshot as plain JSON, which a program can store or hand to another process. */
import * as v from 'valibot';
import { quoted } from '../../../base/phrases.ts';
import * as batch from '../../../wire/records/record-batch.ts';
import { checked, integer } from '../../client/checked-input.ts';
import { TestkitError } from '../../public/errors.ts';
import type { ExportedSnapshot } from '../../public/snapshots.ts';
import {
  type StoredPartition,
  type StoredSnapshot,
  snapshotFromJson,
  snapshotToJson,
} from '../reset/stored-snapshot.ts';

const FORMAT = 'ottla-snapshot';
const VERSION = 1;
const INT16_MAX = 0x7fff;
const INT32_MAX = 0x7fff_ffff;

export function exportedSnapshot(stored: StoredSnapshot): ExportedSnapshot {
  return { format: FORMAT, version: VERSION, content: snapshotToJson(exportedFields(stored)) };
}

/** The same, except that the batches are still the snapshot's own Buffers, for a writer that encodes them itself. */
export function exportedWithBytes(stored: StoredSnapshot): ExportedSnapshot {
  return { format: FORMAT, version: VERSION, content: exportedFields(stored) };
}

function exportedFields({ time: _, ...stored }: StoredSnapshot): StoredSnapshot {
  const topics = stored.topics.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map(({ startOffset, endOffset, batches }) => ({ startOffset, endOffset, batches })),
  }));
  return { ...stored, topics };
}

export function isExported(value: object): value is ExportedSnapshot {
  return 'format' in value && value.format === FORMAT;
}

/** The value may come from a file, so nothing in it is trusted. Throws a TestkitError that begins with `subject`. */
export function importSnapshot(subject: string, { version, content }: ExportedSnapshot): StoredSnapshot {
  const invalid = (problem: string) => new TestkitError('OTTLA_INVALID_ARGUMENT', `${subject}: ${problem}`);
  if (!Number.isInteger(version) || version < 1) throw invalid('the snapshot has no valid version. Export it again.');
  if (version !== VERSION) throw invalid('the snapshot is in the format of a later release. Upgrade Ottla.');
  const stored = snapshotFromJson(checked(subject, contentValidator(), content, { abortEarly: true }));
  if (new Set(stored.topics.map(({ name }) => name)).size < stored.topics.length) throw invalid('a topic is repeated.');
  for (const { name, partitions } of stored.topics) {
    const index = partitions.findIndex((partition) => !isWellFormed(partition));
    if (index >= 0) throw invalid(`partition ${index} of topic ${quoted(name)} is corrupt. Export the snapshot again.`);
  }
  return stored;
}

/** The log verifies the checksums when it appends the batches. */
function isWellFormed({ batches, startOffset, endOffset }: StoredPartition): boolean {
  let nextOffset = startOffset;
  for (let position = 0; position < batches.length; position += batch.sizeInBytes(batches, position)) {
    const remaining = batches.length - position;
    if (remaining < batch.RECORD_BATCH_OVERHEAD) return false;
    const size = batch.sizeInBytes(batches, position);
    if (size < batch.RECORD_BATCH_OVERHEAD || size > remaining) return false;
    if (batch.baseOffset(batches, position) < nextOffset || batch.producerId(batches, position) >= 0) return false;
    nextOffset = batch.nextOffset(batches, position);
  }
  return nextOffset <= endOffset;
}

function contentValidator() {
  const configs = v.record(v.string(), v.string());
  const partition = v.strictObject({ startOffset: integer(0), endOffset: integer(0), batches: v.string() });
  const offset = v.strictObject({
    topic: v.string(),
    partition: integer(0, INT32_MAX),
    offset: integer(0),
    metadata: v.string(),
  });
  const topicName = v.pipe(v.string(), v.maxBytes(INT16_MAX));
  const startOffset = v.strictObject({ topic: v.string(), partition: integer(0, INT32_MAX), offset: integer(-1) });
  return v.strictObject({
    topics: v.array(
      v.strictObject({ name: v.string(), replicationFactor: integer(1), configs, partitions: v.array(partition) }),
    ),
    groups: v.array(
      v.strictObject({ groupId: v.string(), offsets: v.array(offset), subscription: v.optional(v.array(topicName)) }),
    ),
    shareGroups: v.optional(v.array(v.strictObject({ groupId: v.string(), offsets: v.array(startOffset) }))),
    configs: v.array(v.strictObject({ resourceType: integer(0, 127), resourceName: v.string(), configs })),
  });
}
