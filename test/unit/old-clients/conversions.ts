import { runToCompletion } from '../../../src/base/steps.ts';
import {
  type DownConversionOptions,
  downConvert,
} from '../../../src/releases/old-clients/message-sets/down-conversion.ts';
import { type TopicRules, upConvert } from '../../../src/releases/old-clients/message-sets/up-conversion.ts';

export const MIB = 1024 * 1024;
export const rules: TopicRules = {
  maxMessageBytes: 32 * MIB,
  maxDecompressedMessageBytes: 2 ** 31 - 1,
  compressionType: 'producer',
  compressionLevels: { gzip: 1, zstd: 3 },
};
export const fetching: DownConversionOptions = { magic: 1, fetchOffset: 0, maxBytes: MIB, firstBatchSizeMax: Infinity };

export const up = (set: Buffer, changes: Partial<TopicRules> = {}) =>
  runToCompletion(upConvert(set, { ...rules, ...changes }));

export const down = (batches: Buffer[], changes: Partial<DownConversionOptions> = {}) =>
  runToCompletion(downConvert(Buffer.concat(batches), { ...fetching, ...changes }));
