/** Converts a produced message set to one v2 batch, which the log then validates like any other. */
import { type Long, subtractLongs } from '../../../base/long.ts';
import { CHEAP_ITEMS_PER_STEP, type Steps } from '../../../base/steps.ts';
import type { ValidationOptions } from '../../../log/log-validator.ts';
import * as header from '../../../wire/records/record-batch.ts';
import { invalidRecord } from '../../../wire/records/record-cursor.ts';
import { RecordError } from '../../../wire/records/record-error.ts';
import { RecordWriter } from '../../../wire/records/record-writer.ts';
import { CompressedOutput } from './compressed-output.ts';
import { type MessageLimits, openMessageSet } from './message-reader.ts';

export type TopicRules = MessageLimits & Pick<ValidationOptions, 'compressionType' | 'compressionLevels'>;

/**
 * Returns null if the set has no complete message. The batch already has the topic's compression, because
 * `max.message.bytes` applies to each message and to the stored batch, but to no form in between. Throws RecordError.
 */
export function* upConvert(bytes: Buffer, rules: TopicRules): Steps<Buffer | null> {
  const set = yield* openMessageSet(bytes, rules);
  if (set === null) return null;

  const wanted = rules.compressionType === 'producer' ? set.compressionType : rules.compressionType;
  const type = wanted === 'uncompressed' ? 'none' : wanted;
  const level = type === 'gzip' || type === 'zstd' ? rules.compressionLevels[type] : null;
  const output = new CompressedOutput(type, level);
  const writer = new RecordWriter(Math.min(bytes.length, output.pieceSize));

  let baseTimestamp: Long = header.NO_TIMESTAMP;
  let maxTimestamp: Long = header.NO_TIMESTAMP;
  let isLogAppendTime = false;
  for (const message of set.messages) {
    if (message === undefined) {
      yield;
      continue;
    }

    const { timestamp, key, value } = message;
    if (timestamp < header.NO_TIMESTAMP) throw invalidRecord(`the timestamp ${timestamp} is negative`);
    if (writer.recordCount === 0) baseTimestamp = timestamp;
    if (timestamp > maxTimestamp) maxTimestamp = timestamp;
    isLogAppendTime ||= message.isLogAppendTime;

    writer.append(subtractLongs(timestamp, baseTimestamp), writer.recordCount, key, value, []);
    if (writer.pendingSize >= output.pieceSize) yield* flush(writer, output, rules);
    else if (writer.recordCount % CHEAP_ITEMS_PER_STEP === 0) yield;
  }

  const fields = {
    baseOffset: 0,
    lastOffset: writer.recordCount - 1,
    partitionLeaderEpoch: header.NO_PARTITION_LEADER_EPOCH,
    compressionType: type,
    compressionLevel: level,
    // The log decides whether a producer may send this type, and replaces it with the topic's.
    timestampType: isLogAppendTime ? 'LogAppendTime' : 'CreateTime',
    baseTimestamp,
    maxTimestamp,
    producerId: header.NO_PRODUCER_ID,
    producerEpoch: header.NO_PRODUCER_EPOCH,
    baseSequence: header.NO_SEQUENCE,
    transactional: false,
    control: false,
    hasDeleteHorizon: false,
  } as const;
  if (output.size === 0) return writer.close(fields);
  yield* flush(writer, output, rules);
  return writer.closeWith(fields, output.end());
}

function* flush(writer: RecordWriter, output: CompressedOutput, { maxMessageBytes }: TopicRules): Steps<void> {
  yield* output.write(writer.pending);
  writer.drop(writer.pendingSize);
  if (output.size > maxMessageBytes) {
    throw new RecordError('too-large', 'The converted batch exceeds max.message.bytes', output.size);
  }
}
