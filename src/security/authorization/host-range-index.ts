/**
 * The CIDR ranges that ACLs have as their hosts. The cost of finding the ranges that contain an address depends on the
 * number of distinct prefix lengths, and not on the number of ranges.
 */
import { type IpAddress, isHostRange, parseHostRange, parseIpAddress } from '../../metadata/acl-host-range.ts';

export class HostRangeIndex {
  /** The number of ACLs by prefix length, `networkKey` and host. Several spellings can name the same network. */
  readonly #counts = new Map<number, Map<string, Map<string, number>>>();

  /** Counts an ACL that was added or removed. A host that is not a valid range is ignored. */
  count(host: string, change: 1 | -1): void {
    if (!isHostRange(host)) return;
    const range = parseHostRange(host);
    if (typeof range === 'string') return;
    const { address, prefixLength } = range;
    const key = networkKey(address, prefixLength);
    const networks = this.#counts.get(prefixLength) ?? new Map<string, Map<string, number>>();
    const hosts = networks.get(key) ?? new Map<string, number>();
    const count = (hosts.get(host) ?? 0) + change;
    setUnlessEmpty(hosts, host, count, count);
    setUnlessEmpty(networks, key, hosts, hosts.size);
    setUnlessEmpty(this.#counts, prefixLength, networks, networks.size);
  }

  /** Returns the ranges, as the ACLs spell them, that contain a client's host. IPv4 and IPv6 never match each other. */
  containing(host: string): string[] {
    const address = this.#counts.size === 0 ? null : parseIpAddress(host);
    if (address === null) return [];
    return [...this.#counts].flatMap(([prefixLength, networks]) =>
      prefixLength > address.bitCount ? [] : [...(networks.get(networkKey(address, prefixLength))?.keys() ?? [])],
    );
  }
}

function networkKey({ bitCount, bits }: IpAddress, prefixLength: number): string {
  return `${bitCount} ${bits >> BigInt(bitCount - prefixLength)}`;
}

function setUnlessEmpty<K, V>(map: Map<K, V>, key: K, value: V, size: number): void {
  if (size === 0) map.delete(key);
  else map.set(key, value);
}
