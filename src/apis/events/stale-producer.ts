/** Puts into words why the coordinator no longer accepts a producer's id or epoch. */
import { unreachable } from '../../base/assert.ts';
import { type EventText, text } from '../../base/event-text.ts';
import type { StaleProducer } from '../../coordinator/transaction/producer-history.ts';
import type { ErrorName } from '../../wire/errors.ts';

const EXPIRATION = 'transactional.id.expiration.ms';
const TIMEOUT = 'transaction.timeout.ms';

export interface StaleExplanation {
  /** A clause that follows "because". */
  readonly why: EventText;
  readonly details: Readonly<Record<string, unknown>>;
}

export function explainStale(stale: StaleProducer, error: ErrorName): StaleExplanation {
  const explained = (why: EventText, details?: object): StaleExplanation => {
    const currentEpoch = 'currentEpoch' in stale ? stale.currentEpoch : undefined;
    return { why, details: { cause: stale.cause, currentEpoch, ...details } };
  };

  switch (stale.cause) {
    case 'timeout':
      return explained(text`its transaction exceeded its ${TIMEOUT} of ${stale.limitMs} ms`, {
        setting: TIMEOUT,
        limit: stale.limitMs,
      });
    case 'new-producer':
      // An admin client aborts a transaction with the same request as a new producer.
      return explained(
        text`another producer or an administrator took over its transactional.id, at epoch ${stale.currentEpoch}`,
        {
          setting: 'transactional.id',
        },
      );
    case 'reinitialized':
      return explained(text`it has initialized itself again, which raised its epoch to ${stale.currentEpoch}`);
    case 'committed':
    case 'aborted':
      return explained(
        text`the transaction was already ${stale.cause}, which raised the epoch to ${stale.currentEpoch}`,
      );
    case 'new-producer-id':
      return explained(text`the transactional id has another producer id now; create a new producer`);
    case 'expired':
      return explained(
        text`the transactional id expired after it was unused for ${EXPIRATION} (${stale.limitMs}); create a new producer`,
        { setting: EXPIRATION, limit: stale.limitMs },
      );
    case 'not-found':
      return explained(
        text`the coordinator does not have the transactional id: either the broker restarted without its data, or the id expired after ${EXPIRATION} (${stale.limitMs}); create a new producer`,
      );
    case 'unknown':
      return explained(
        error === 'INVALID_PRODUCER_ID_MAPPING'
          ? text`its coordinator does not know its producer id, as after a restart without data or after ${EXPIRATION}; create a new producer`
          : text`its epoch is not the current one, as after the end or timeout of a transaction or a new InitProducerId`,
      );
    default:
      return unreachable(stale);
  }
}
