/**
 * The ACLs of a node, indexed for authorization. Adding or removing an ACL takes constant time. The cost of a lookup
 * depends on the number of distinct prefix lengths of names and of CIDR ranges, and not on the number of ACLs.
 *
 * A set of operations is a bit field in which the bit index is the operation's code.
 */
import type { Uuid } from '../../base/uuid.ts';
import {
  type AclBinding,
  ALL_OPERATIONS,
  PATTERN_TYPES,
  PERMISSION_TYPES,
  WILDCARD,
} from '../../metadata/acl-binding.ts';
import { OPERATION_CODES } from './acl-types.ts';
import { HostRangeIndex } from './host-range-index.ts';
import { aclHost } from './java-host.ts';

/** A principal and the host from which it connects. The host has the form that `javaHost` returns. */
export interface Subject {
  readonly principal: string;
  readonly host: string;
}

/** The ACLs of one resource pattern, keyed by `subjectKey`. */
type PatternAcls = Map<string, AclBinding[]>;

interface TypeIndex {
  readonly literal: Map<string, PatternAcls>;
  readonly prefixed: Map<string, PatternAcls>;
  /** Maps each prefix length to the number of prefixes of that length in `prefixed`. */
  readonly prefixLengths: Map<number, number>;
  readonly bySubject: Map<string, Set<AclBinding>>;
}

const WILDCARD_PRINCIPAL = 'User:*';
export const EVERY_OPERATION = -1;

export class AclIndex {
  readonly #byId = new Map<Uuid, AclBinding>();
  readonly #types = new Map<number, TypeIndex>();
  readonly #hostRanges = new HostRangeIndex();

  get size(): number {
    return this.#byId.size;
  }

  /** Adds or replaces the ACL with this id, or removes it if `acl` is undefined. */
  set(id: Uuid, acl: AclBinding | undefined): void {
    const previous = this.#byId.get(id);
    if (previous !== undefined) this.#remove(previous);
    if (acl === undefined) {
      this.#byId.delete(id);
      return;
    }
    this.#byId.set(id, acl);
    this.#add(acl);
  }

  /** Whether an equal ACL exists. */
  has(acl: AclBinding): boolean {
    const index = this.#types.get(acl.resourceType);
    const acls = index && patternsOf(index, acl).get(acl.resourceName)?.get(subjectKeyOf(acl));
    return (
      acls?.some((each) => each.operation === acl.operation && each.permissionType === acl.permissionType) ?? false
    );
  }

  /** The ACLs that apply to this subject on this resource. Returns null if the resource has no ACL for anyone. */
  applying(subject: Subject, resourceType: number, name: string): AclBinding[] | null {
    const index = this.#types.get(resourceType);
    if (index === undefined) return null;
    const patterns = [index.literal.get(name), index.literal.get(WILDCARD)];
    for (const length of index.prefixLengths.keys()) {
      if (length <= name.length) patterns.push(index.prefixed.get(name.slice(0, length)));
    }
    const found = patterns.filter((acls) => acls !== undefined);
    if (found.length === 0) return null;
    return this.#matchingKeys(subject).flatMap((key) => found.flatMap((acls) => acls.get(key) ?? []));
  }

  /** Whether there is an ACL on the wildcard name, which counts as an ACL on every resource of this type. */
  coversAll(resourceType: number): boolean {
    return this.#types.get(resourceType)?.literal.has(WILDCARD) ?? false;
  }

  /** Whether the ACLs allow the operation on at least one resource name. A resource with that name need not exist. */
  allowsOnAny(subject: Subject, resourceType: number, operation: number): boolean {
    const index = this.#types.get(resourceType);
    if (index === undefined) return false;
    const acls = this.#matchingKeys(subject)
      .flatMap((key) => [...(index.bySubject.get(key) ?? [])])
      .filter((acl) => includes(operationsOf(acl), operation));
    const denied = { literal: new Set<string>(), prefixed: new Set<string>() };
    for (const acl of acls) if (isDeny(acl)) patternsOf(denied, acl).add(acl.resourceName);
    if (denied.literal.has(WILDCARD)) return false;
    const lengths = [...index.prefixLengths.keys()];
    return acls.some((acl) => {
      if (isDeny(acl)) return false;
      const name = acl.resourceName;
      if (!isPrefixed(acl) && name === WILDCARD) return true;
      if (!isPrefixed(acl) && denied.literal.has(name)) return false;
      return !lengths.some((length) => length <= name.length && denied.prefixed.has(name.slice(0, length)));
    });
  }

  #matchingKeys({ principal, host }: Subject): string[] {
    const hosts = [host, WILDCARD, ...this.#hostRanges.containing(host)];
    return [principal, WILDCARD_PRINCIPAL].flatMap((each) =>
      hosts.map((host) => subjectKey({ principal: each, host })),
    );
  }

  #add(acl: AclBinding): void {
    this.#hostRanges.count(acl.host, 1);
    const index = entryOf(this.#types, acl.resourceType, newTypeIndex);
    const patterns = patternsOf(index, acl);
    if (isPrefixed(acl) && !patterns.has(acl.resourceName)) countPrefix(index, acl.resourceName, 1);
    const key = subjectKeyOf(acl);
    const ofPattern = entryOf(patterns, acl.resourceName, (): PatternAcls => new Map());
    ofPattern.set(key, [...(ofPattern.get(key) ?? []), acl]);
    entryOf(index.bySubject, key, () => new Set<AclBinding>()).add(acl);
  }

  #remove(acl: AclBinding): void {
    this.#hostRanges.count(acl.host, -1);
    const index = this.#types.get(acl.resourceType)!;
    const key = subjectKeyOf(acl);
    const ofSubject = index.bySubject.get(key)!;
    ofSubject.delete(acl);
    if (ofSubject.size === 0) index.bySubject.delete(key);
    const patterns = patternsOf(index, acl);
    const ofPattern = patterns.get(acl.resourceName)!;
    const rest = ofPattern.get(key)!.filter((each) => each !== acl);
    if (rest.length > 0) ofPattern.set(key, rest);
    else ofPattern.delete(key);
    if (ofPattern.size > 0) return;
    patterns.delete(acl.resourceName);
    if (isPrefixed(acl)) countPrefix(index, acl.resourceName, -1);
  }
}

/** The operations that at least one of the ACLs allows and none denies. */
export function allowedOperations(acls: readonly AclBinding[]): number {
  let allowed = 0;
  let denied = 0;
  for (const acl of acls) {
    if (isDeny(acl)) denied |= operationsOf(acl);
    else allowed |= operationsOf(acl);
  }
  return allowed & ~denied;
}

/** The first of the ACLs that denies the operation, if any. */
export function denyingAcl(acls: readonly AclBinding[], operation: number): AclBinding | undefined {
  return acls.find((acl) => isDeny(acl) && includes(operationsOf(acl), operation));
}

export function includes(operations: number, operation: number): boolean {
  return (operations & (1 << operation)) !== 0;
}

/** The operations that an ACL covers. An Allow ACL may imply a second operation, but a Deny ACL implies none. */
function operationsOf(acl: AclBinding): number {
  const { operation } = acl;
  if (operation === ALL_OPERATIONS) return EVERY_OPERATION;
  // A later Kafka release may define an operation code above 31. JavaScript takes a shift count modulo 32, so such a
  // code would set the bit of a different operation.
  if (operation < 0 || operation > 31) return 0;
  const own = 1 << operation;
  if (isDeny(acl)) return own;
  switch (operation) {
    case OPERATION_CODES.READ:
    case OPERATION_CODES.WRITE:
    case OPERATION_CODES.DELETE:
    case OPERATION_CODES.ALTER:
      return own | (1 << OPERATION_CODES.DESCRIBE);
    case OPERATION_CODES.ALTER_CONFIGS:
      return own | (1 << OPERATION_CODES.DESCRIBE_CONFIGS);
    default:
      return own;
  }
}

function isDeny({ permissionType }: AclBinding): boolean {
  return permissionType !== PERMISSION_TYPES.ALLOW;
}

function isPrefixed({ patternType }: AclBinding): boolean {
  return patternType === PATTERN_TYPES.PREFIXED;
}

function patternsOf<T>({ literal, prefixed }: { readonly literal: T; readonly prefixed: T }, acl: AclBinding): T {
  return isPrefixed(acl) ? prefixed : literal;
}

function subjectKeyOf({ principal, host }: AclBinding): string {
  return subjectKey({ principal, host: aclHost(host) });
}

function subjectKey({ principal, host }: Subject): string {
  return `${host.length} ${host}${principal}`;
}

function countPrefix({ prefixLengths }: TypeIndex, { length }: string, change: 1 | -1): void {
  const count = (prefixLengths.get(length) ?? 0) + change;
  if (count === 0) prefixLengths.delete(length);
  else prefixLengths.set(length, count);
}

function newTypeIndex(): TypeIndex {
  return { literal: new Map(), prefixed: new Map(), prefixLengths: new Map(), bySubject: new Map() };
}

/** This is `getOrInsertComputed`, which the console's type check lacks. The console imports types through this file. */
export function entryOf<K, V>(map: Map<K, V>, key: K, create: () => V): V {
  let value = map.get(key);
  if (value === undefined) {
    value = create();
    map.set(key, value);
  }
  return value;
}
