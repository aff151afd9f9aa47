/**
 * Parses the CIDR ranges that an ACL can have as its host. It accepts every spelling that Apache Kafka stores, because
 * a Deny ACL that Kafka wrote must not lose its effect here.
 */

export interface IpAddress {
  readonly bitCount: 32 | 128;
  readonly bits: bigint;
}

/** The addresses whose first `prefixLength` bits equal those of `address`. Its other bits are ignored. */
export interface HostRange {
  readonly address: IpAddress;
  readonly prefixLength: number;
}

const IPV6_GROUPS = 8;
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
  const bits = isIpv6 ? ipv6Bits(text.replace(/^\[(.*)\]$/, '$1').replace(/%[\w.-]{1,64}$/, '')) : ipv4Bits(text);
  return bits === null ? null : { bitCount: isIpv6 ? 128 : 32, bits };
}

function ipv4Bits(text: string): bigint | null {
  if (!/^\d{1,3}(\.\d{1,3}){3}$/.test(text)) return null;
  const octets = text.split('.').map(Number);
  return octets.some((octet) => octet > 0xff) ? null : joined(octets, 8n);
}

function ipv6Bits(text: string): bigint | null {
  const halves = withoutIpv4Suffix(text)
    .split('::')
    .map((half) => (half === '' ? [] : half.split(':')));
  const [head = [], tail = []] = halves;
  const zeroCount = IPV6_GROUPS - head.length - tail.length;
  // `::` may appear once, and stands for at least one group.
  if (halves.length > 2 || (halves.length === 2 ? zeroCount < 1 : zeroCount !== 0)) return null;
  const groups = [...head, ...Array<string>(zeroCount).fill('0'), ...tail];
  if (!groups.every((group) => /^0*[\da-f]{1,4}$/i.test(group))) return null;
  const values = groups.map((group) => Number.parseInt(group, 16));
  return joined(values, 16n);
}

/** Rewrites the dotted form of the last 32 bits, as in `64:ff9b::10.0.0.1`, as two groups. */
function withoutIpv4Suffix(text: string): string {
  const start = text.lastIndexOf(':') + 1;
  const bits = ipv4Bits(text.slice(start));
  return bits === null ? text : `${text.slice(0, start)}${(bits >> 16n).toString(16)}:${(bits & 0xffffn).toString(16)}`;
}

function joined(values: readonly number[], bitsPerValue: bigint): bigint {
  return values.reduce((bits, value) => (bits << bitsPerValue) | BigInt(value), 0n);
}
