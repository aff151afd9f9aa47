import { bytesOfGroups, ipv6Groups } from '../../base/ip-text.ts';

/**
 * Returns an IP address as Java prints it, because the host of an ACL is compared with that form. `::1` becomes
 * `0:0:0:0:0:0:0:1`, and an IPv4-mapped address becomes IPv4. An IPv6 zone id is dropped, because a forwarded request
 * does not carry the zone id either.
 */
export function javaHost(address: string): string {
  const groups = address.includes(':') ? ipv6Groups(address.split('%')[0]!) : null;
  if (groups === null) return address;
  const text = groups.map((group) => group.toString(16)).join(':');
  return text.startsWith('0:0:0:0:0:ffff:') ? bytesOfGroups(groups.slice(-2)).join('.') : text;
}

/** Returns the host of an ACL in the form of `javaHost`, so that every spelling of an address matches its clients. */
export function aclHost(host: string): string {
  if (/^\d+(\.\d+){3}$/.test(host)) return host.split('.').map(Number).join('.');
  return host.includes('/') ? host : javaHost(host.replace(/^\[(.*:.*)\]$/, '$1'));
}
