/** Narrows down the ACLs that a filter can match, so that thousands of filters do not each scan thousands of ACLs. */
import { CHEAP_ITEMS_PER_STEP, type Steps } from '../base/steps.ts';
import { type AclBinding, type AclFilter, PATTERN_TYPES, WILDCARD } from '../metadata/acl-binding.ts';

/**
 * The largest number of filters for which every ACL is scanned. With more filters, grouping the ACLs first is cheaper.
 */
const SCANNED_FILTERS_MAX = 16;

/**
 * Returns a function that lists the candidate ACLs for a filter. The list contains every matching ACL exactly once, and
 * may also contain ACLs that do not match.
 */
export function* aclCandidates<Acl extends AclBinding>(
  acls: readonly Acl[],
  filterCount: number,
): Steps<(filter: AclFilter) => Iterable<Acl>> {
  if (filterCount <= SCANNED_FILTERS_MAX) return () => acls;
  const byName = yield* grouped(acls, (acl) => acl.resourceName);
  const byPrincipal = yield* grouped(acls, (acl) => acl.principal);
  const byHost = yield* grouped(acls, (acl) => acl.host);
  const nameLengths = [...new Set(Array.from(byName.keys(), (name) => name.length))];
  const namesOf = (name: string, patternType: number): string[] =>
    patternType === PATTERN_TYPES.MATCH
      ? [...new Set([WILDCARD, ...nameLengths.map((length) => name.slice(0, length))])]
      : [name];
  return function* ({ resourceNameFilter: name, patternTypeFilter, principalFilter, hostFilter }) {
    let fewest: (readonly Acl[])[] = [acls];
    const consider = (groups: Map<string, Acl[]>, keys: readonly string[]): void => {
      const lists = keys.map((key) => groups.get(key) ?? []);
      if (totalLength(lists) < totalLength(fewest)) fewest = lists;
    };
    if (name !== null) consider(byName, namesOf(name, patternTypeFilter));
    if (principalFilter !== null) consider(byPrincipal, [principalFilter]);
    if (hostFilter !== null) consider(byHost, [hostFilter]);
    for (const list of fewest) yield* list;
  };
}

function* grouped<Acl>(acls: readonly Acl[], keyOf: (acl: Acl) => string): Steps<Map<string, Acl[]>> {
  const groups = new Map<string, Acl[]>();
  for (const [index, acl] of acls.entries()) {
    if (index % CHEAP_ITEMS_PER_STEP === 0) yield;
    groups.getOrInsertComputed(keyOf(acl), () => []).push(acl);
  }
  return groups;
}

function totalLength(lists: readonly (readonly unknown[])[]): number {
  return lists.reduce((sum, list) => sum + list.length, 0);
}
