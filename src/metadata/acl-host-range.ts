/**
 * Parses the CIDR ranges that an ACL can have as its host. It accepts every spelling that Apache Kafka stores, because
 * a Deny ACL that Kafka wrote must not lose its effect here.
 */
import { ipv4Octets, ipv6Groups } from '../base/ip-text.ts';

export interface IpAddress {
  readonly bitCount: 32 | 128;
  readonly bits: bigint;
}

/** The addresses whose first `prefixLength` bits equal those of `address`. Its other bits are ignored. */
export interface HostRange {
  readonly address: IpAddress;
  readonly prefixLength: number;
}

/** The first 96 bits of an IPv4-mapped IPv6 address. */
const IPV4_MAPPED_PREFIX = 0xffffn;

/** Whether the host of an ACL is meant as a range. It may still be malformed. */
export function isHostRange(host: string): boolean {
  return host.includes('/');
}

/** Returns the range, or a sentence that says why the text is not one. */
export function parseHostRange(text: string): HostRange | string {
  const slash = text.indexOf('/');
  const address = slash < 0 ? null : parseIpAddress(text.slice(0, slash));
  if (address === null) {
    return 'Write an IP address and a prefix length, such as 2001:db8::/32, or 10.0.0.0/8 with four numbers up to 255.';
  }
  if (address.bitCount === 128 && address.bits >> 32n === IPV4_MAPPED_PREFIX) {
    return 'Clients with IPv4-mapped IPv6 addresses count as IPv4 clients, so write an IPv4 range such as 10.0.0.0/8.';
  }
  const digits = text.slice(slash + 1);
  const prefixLength = (address.bitCount === 32 ? /^\d{1,2}$/ : /^[+-]?\d+$/).test(digits) ? Number(digits) : -1;
  if (prefixLength < 0 || prefixLength > address.bitCount) return `Use a prefix length from 0 to ${address.bitCount}.`;
  return { address, prefixLength };
}

/** Returns null if the text is not an IP address. An IPv6 address may have brackets and a zone id. */
export function parseIpAddress(text: string): IpAddress | null {
  const isIpv6 = text.includes(':');
  const parts = isIpv6 ? ipv6Groups(text.replace(/^\[(.*)\]$/, '$1').replace(/%[\w.-]{1,64}$/, '')) : ipv4Octets(text);
  return parts === null ? null : { bitCount: isIpv6 ? 128 : 32, bits: joined(parts, isIpv6 ? 16n : 8n) };
}

function joined(values: readonly number[], bitsPerValue: bigint): bigint {
  return values.reduce((bits, value) => (bits << bitsPerValue) | BigInt(value), 0n);
}
