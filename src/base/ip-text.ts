/** Parses IP addresses in every spelling that Apache Kafka accepts, which includes leading zeros. */

const IPV6_GROUPS = 8;

/** Returns the four octets, or null if the text is not an IPv4 address. */
export function ipv4Octets(text: string): number[] | null {
  if (!/^\d{1,3}(\.\d{1,3}){3}$/.test(text)) return null;
  const octets = text.split('.').map(Number);
  return octets.some((octet) => octet > 0xff) ? null : octets;
}

/** Returns the eight 16-bit groups, or null if the text is not an IPv6 address without brackets or a zone id. */
export function ipv6Groups(text: string): number[] | null {
  const halves = withoutIpv4Suffix(text)
    .split('::')
    .map((half) => (half === '' ? [] : half.split(':')));
  const [head = [], tail = []] = halves;
  const zeroCount = IPV6_GROUPS - head.length - tail.length;
  // `::` may appear once, and stands for at least one group.
  if (halves.length > 2 || (halves.length === 2 ? zeroCount < 1 : zeroCount !== 0)) return null;
  const groups = [...head, ...Array<string>(zeroCount).fill('0'), ...tail];
  return groups.every((group) => /^0*[\da-f]{1,4}$/i.test(group))
    ? groups.map((each) => Number.parseInt(each, 16))
    : null;
}

export function bytesOfGroups(groups: readonly number[]): Buffer {
  return Buffer.from(groups.flatMap((group) => [group >> 8, group & 0xff]));
}

/** Rewrites the dotted form of the last 32 bits, as in `64:ff9b::10.0.0.1`, as two groups. */
function withoutIpv4Suffix(text: string): string {
  const start = text.lastIndexOf(':') + 1;
  const octets = ipv4Octets(text.slice(start));
  if (octets === null) return text;
  const [a = 0, b = 0, c = 0, d = 0] = octets;
  return `${text.slice(0, start)}${((a << 8) | b).toString(16)}:${((c << 8) | d).toString(16)}`;
}
