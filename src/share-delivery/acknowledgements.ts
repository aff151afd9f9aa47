/** The acknowledgements that a member sends for one partition, and the checks that do not depend on its state. */
import type { ErrorName } from '../wire/errors.ts';
import type { OffsetRange } from './record-runs.ts';

/** The index of a type is its id in the protocol. A `gap` is an acquired offset at which the client found no record. */
export const ACKNOWLEDGE_TYPES = ['gap', 'accept', 'release', 'reject', 'renew'] as const;
export type AcknowledgeType = (typeof ACKNOWLEDGE_TYPES)[number];

export interface AcknowledgementBatch extends OffsetRange {
  /** One type for the whole range, or one type for each offset. */
  readonly acknowledgeTypes: readonly number[];
}

export interface Acknowledgement extends OffsetRange {
  readonly type: AcknowledgeType;
}

export interface ShareFailure {
  readonly error: ErrorName;
  readonly message: string;
}

/** The limit on the ranges of one request. Without it, each byte of a request could become an object. */
export const REQUEST_RANGES_MAX = 1_000_000;

/**
 * Returns one range for each stretch of equal types, or INVALID_REQUEST if the batches are malformed or have more than
 * `rangesMax` ranges.
 */
export function parseAcknowledgements(
  batches: readonly AcknowledgementBatch[],
  isRenewAck: boolean,
  rangesMax: number,
): Acknowledgement[] | ShareFailure {
  const parsed: Acknowledgement[] = [];
  let previousLastOffset = -1;
  for (const { firstOffset, lastOffset, acknowledgeTypes: types } of batches) {
    const invalid = (problem: string): ShareFailure => ({
      error: 'INVALID_REQUEST',
      message: `The acknowledgement of offsets ${firstOffset} to ${lastOffset} ${problem}`,
    });
    if (firstOffset > lastOffset) return invalid('ends before it starts.');
    // As in Kafka, ranges that share a single offset pass this check, and fail when that offset is acknowledged twice.
    if (firstOffset < previousLastOffset) return invalid('is out of order. Send ascending ranges that do not overlap.');
    if (types.length !== 1 && types.length !== lastOffset - firstOffset + 1) {
      return invalid(`has ${types.length} types. Send one type, or one for each offset.`);
    }
    let stretchStart = 0;
    for (let index = 0; index < types.length; index++) {
      if (types[index + 1] === types[index]) continue;
      const type = ACKNOWLEDGE_TYPES[types[index]!];
      if (type === undefined) return invalid(`has the unknown type ${types[index]}.`);
      if (type === 'renew' && !isRenewAck) return invalid('renews a lock, which requires version 2 and IsRenewAck.');
      if (parsed.length >= rangesMax) {
        return invalid(`takes the request over ${REQUEST_RANGES_MAX} ranges. Split the request into smaller ones.`);
      }
      parsed.push({
        firstOffset: firstOffset + stretchStart,
        lastOffset: index === types.length - 1 ? lastOffset : firstOffset + index,
        type,
      });
      stretchStart = index + 1;
    }
    previousLastOffset = lastOffset;
  }
  return parsed;
}
