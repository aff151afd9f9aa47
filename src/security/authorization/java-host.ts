const IPV6_GROUPS = 8;

/**
 * Returns an IP address as Java prints it, because the host of an ACL is compared with that form. `::1` becomes
 * `0:0:0:0:0:0:0:1`, and an IPv4-mapped address becomes IPv4. An IPv6 zone id is dropped, because a forwarded request
 * does not carry the zone id either.
 */
export function javaHost(address: string): string {
  if (!address.includes(':')) return address;
  const [head = [], tail = []] = address.split('%')[0]!.split('::').map(groupsOf);
  const zeros = Array.from({ length: IPV6_GROUPS - head.length - tail.length }, () => 0);
  const groups = [...head, ...zeros, ...tail];
  const text = groups.map((group) => group.toString(16)).join(':');
  if (!text.startsWith('0:0:0:0:0:ffff:')) return text;
  return groups
    .slice(-2)
    .flatMap((group) => [group >> 8, group & 0xff])
    .join('.');
}

function groupsOf(text: string): number[] {
  if (text === '') return [];
  return text.split(':').flatMap((group) => {
    if (!group.includes('.')) return [Number.parseInt(group, 16)];
    const [a = 0, b = 0, c = 0, d = 0] = group.split('.').map(Number);
    return [(a << 8) | b, (c << 8) | d];
  });
}
