/**
 * Tells Ottla's brokers from Apache Kafka's. A registration has no field for the software, so Ottla marks its
 * incarnation id, which the controllers of both kinds store and otherwise only compare.
 */
import type { Uuid } from '../base/uuid.ts';
import type { BrokerImage } from './metadata-image.ts';

/** A random id has this prefix with a probability of 2^-36. */
const OTTLA_PREFIX = 'Ottla-';

export function ottlaIncarnationId(randomId: Uuid): Uuid {
  return OTTLA_PREFIX + randomId.slice(OTTLA_PREFIX.length);
}

export function isOttlaRegistration({ incarnationId }: BrokerImage): boolean {
  return incarnationId.startsWith(OTTLA_PREFIX);
}

/** Fenced brokers count too, because they may return at any time. */
export function isMixedCluster(brokers: Iterable<BrokerImage>): boolean {
  return new Set(Array.from(brokers, isOttlaRegistration)).size > 1;
}
