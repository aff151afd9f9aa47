/** What the user wants checked. */
import type { BinaryFormat } from '../../base/binary-formats.ts';
import type { DeliveryCheck } from '../public/delivery.ts';

export type Delivery = Omit<DeliveryCheck, 'from' | 'to'> & Record<'from' | 'to', readonly string[]>;

export interface CheckSpec {
  readonly delivery: Delivery;
  /** These are among the outputs, and are final even if the service reads them back. */
  readonly deadLetterTopics?: readonly string[] | undefined;
  /** The check says nothing of the inputs in these. */
  readonly excludedTopics?: readonly string[] | undefined;
  readonly instances: number;
  /** How long the service may make no progress. */
  readonly timeoutMs: number;
  readonly keyFormat?: BinaryFormat | undefined;
  /** The value of a record that the service cannot process. */
  readonly poison?: string | undefined;
  readonly hasTombstone?: boolean | undefined;
  /** A check that left something untested is a partial PASS instead of INCONCLUSIVE. */
  readonly acceptsGaps?: boolean | undefined;
  readonly failsOnWarning?: boolean | undefined;
}
