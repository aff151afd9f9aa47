/** Rules that depend on the registered state of brokers: fenced, in controlled shutdown, or active. */
import type { BrokerEpoch } from '../base/flavor.ts';
import type { MetadataImage } from './metadata-image.ts';

/** Only a registered broker that is neither fenced nor in controlled shutdown may join an ISR (KIP-841). */
export function isIsrEligible({ brokers }: MetadataImage, brokerId: number): boolean {
  const broker = brokers.get(brokerId);
  return broker !== undefined && !broker.fenced && !broker.inControlledShutdown;
}

/** Returns the broker's epoch, or null if it is fenced or not registered. */
export function unfencedBrokerEpoch({ brokers }: MetadataImage, brokerId: number): BrokerEpoch | null {
  const broker = brokers.get(brokerId);
  return broker === undefined || broker.fenced ? null : broker.brokerEpoch;
}

/**
 * Whether no other broker could take over this broker's partitions. `isDown` identifies brokers that have stopped but
 * are not fenced yet. Those brokers do not count as able to take over.
 */
export function isLastActiveBroker(
  image: MetadataImage,
  brokerId: number,
  isDown: (brokerId: number) => boolean,
): boolean {
  return [...image.brokers.keys()].every((id) => id === brokerId || !isIsrEligible(image, id) || isDown(id));
}

/**
 * Returns the broker's rack. Returns null if the broker has no rack, or if clients of this listener cannot reach the
 * broker.
 */
export function reachableRack({ brokers }: MetadataImage, brokerId: number, listenerName: string): string | null {
  const broker = brokers.get(brokerId);
  const isReachable = broker?.listeners.some(({ name }) => name === listenerName) === true && !broker.fenced;
  return isReachable ? broker.rack : null;
}
