/** Finds the other brokers of a local cluster without asking a broker, because the given one may be down. */
import type { Endpoint } from '../../config/listeners.ts';
import { firstAddress, isSelected, runningInstances } from '../running-brokers.ts';

/** If an address belongs to `ottla --brokers N`, the undisrupted brokers of that cluster come before the given addresses. */
export function withClusterAddresses(bootstrap: readonly Endpoint[]): Endpoint[] {
  const instances = runningInstances();
  const found = bootstrap.flatMap(({ host, port }) =>
    instances
      .filter((instance) => isSelected(instance, { kind: 'address', host, port }))
      .flatMap(({ brokers }) => (brokers.length > 1 ? brokers : []))
      .flatMap(({ bootstrapServers, disruption }) =>
        bootstrapServers === null || disruption !== undefined
          ? []
          : { host, port: firstAddress(bootstrapServers).port },
      ),
  );
  return [...new Map([...found, ...bootstrap].map((address) => [`${address.host} ${address.port}`, address])).values()];
}
