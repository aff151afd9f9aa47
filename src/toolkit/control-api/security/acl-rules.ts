/** Expands the rules that people write into the ACLs that Kafka stores. Every problem is a TestkitError. */
import { quoted } from '../../../base/phrases.ts';
import type { Steps } from '../../../base/steps.ts';
import { bindingKey, CLUSTER_RESOURCE_NAME, WILDCARD } from '../../../metadata/acl-binding.ts';
import { isHostRange, parseHostRange, parseIpAddress } from '../../../metadata/acl-host-range.ts';
import { aclHost } from '../../../security/authorization/java-host.ts';
import { invalid, TestkitError } from '../../public/errors.ts';
import type { Acl, AclResources, AclRule } from '../../public/security.ts';
import { bindingOf } from './acl-codes.ts';

/** A controller accepts this many records in one request, and applies them all or none. */
export const ACLS_MAX = 10_000;
/** A rule repeats its names in each of its ACLs, so the size of the input does not bound that of the request. */
const NAMES_LENGTH_MAX = 2_000_000;

export type Resource = Pick<Acl, 'resourceType' | 'resourceName'>;
type Shortcut = { readonly [Type in Acl['resourceType']]?: readonly Acl['operation'][] };

const PRODUCER: Shortcut = { TOPIC: ['WRITE', 'DESCRIBE', 'CREATE'], TRANSACTIONAL_ID: ['WRITE', 'DESCRIBE'] };
const CONSUMER: Shortcut = { TOPIC: ['READ', 'DESCRIBE'], GROUP: ['READ'] };

export interface Expansion {
  /** A removal takes any host, because other tools store hosts that match no client. */
  readonly purpose: 'add' | 'remove';
  /** Names a rule in an error. */
  readonly placeOf?: ((index: number) => string) | undefined;
}

/** Returns each ACL once, in the order of the rules. */
export function* expandRules(rules: Iterable<AclRule>, { purpose, placeOf }: Expansion): Steps<Acl[]> {
  const acls = new Map<string, Acl>();
  let index = 0;
  let count = 0;
  let namesLength = 0;
  for (const rule of rules) {
    try {
      for (const acl of aclsOf(purpose === 'add' ? { ...rule, host: usableHost(rule.host) } : rule)) {
        namesLength += acl.principal.length + acl.host.length + acl.resourceName.length;
        if (++count > ACLS_MAX) throw tooLarge(`${ACLS_MAX} ACLs`);
        if (namesLength > NAMES_LENGTH_MAX) throw tooLarge(`${NAMES_LENGTH_MAX} characters of names`);
        acls.set(bindingKey(bindingOf(acl)), acl);
      }
    } catch (error) {
      if (placeOf === undefined || !(error instanceof TestkitError)) throw error;
      throw invalid(`${placeOf(index)}: ${error.message}`);
    }
    index++;
    yield;
  }
  return [...acls.values()];
}

function aclsOf(rule: AclRule): Acl[] {
  const { host = WILDCARD, permission = 'ALLOW', patternType = 'LITERAL', producer, consumer } = rule;
  const principal = principalOf(rule.principal);
  const resources = resourcesOf(rule);
  const has = (type: Acl['resourceType']): boolean => resources.some(({ resourceType }) => resourceType === type);
  if (producer === true && !has('TOPIC')) throw invalid('A producer needs a topic. The name * stands for all.');
  if (consumer === true && !(has('TOPIC') && has('GROUP'))) {
    throw invalid('A consumer needs a topic and a group. Without a group, allow the operation READ on the topic.');
  }
  if (resources.length === 0) throw invalid('Name a topic, a group, a transactional ID or the cluster.');
  const named = [rule.operation ?? [], rule.operations ?? []].flat();
  return resources.flatMap((resource) => {
    const operations = new Set([...shortcutOperations(rule, resource.resourceType), ...named]);
    if (operations.size === 0) {
      throw invalid(`No operation applies to ${resourcePhrase(resource)}. Name one, such as READ or DESCRIBE.`);
    }
    const isCluster = resource.resourceType === 'CLUSTER' && rule.cluster === true;
    const pattern = { ...resource, patternType: isCluster ? 'LITERAL' : patternType } as const;
    return [...operations].map((operation) => ({ principal, host, permission, operation, ...pattern }));
  });
}

export function shortcutOperations(
  { producer, consumer }: Pick<AclRule, 'producer' | 'consumer'>,
  type: Acl['resourceType'],
): Acl['operation'][] {
  const shortcuts = [...(producer === true ? [PRODUCER] : []), ...(consumer === true ? [CONSUMER] : [])];
  return shortcuts.flatMap((shortcut) => shortcut[type] ?? []);
}

export function principalOf(name: string): string {
  return name.includes(':') ? name : `User:${name}`;
}

export function resourcesOf(given: AclResources): Resource[] {
  const { resourceType, resourceName = resourceType === 'CLUSTER' ? CLUSTER_RESOURCE_NAME : undefined } = given;
  if ((resourceType === undefined) !== (resourceName === undefined)) {
    throw invalid('Give resourceType and resourceName together.');
  }
  if (resourceType === 'CLUSTER' && resourceName !== CLUSTER_RESOURCE_NAME) {
    throw invalid(`The name of the cluster is always "${CLUSTER_RESOURCE_NAME}".`);
  }
  const candidates = [
    ['TOPIC', given.topic],
    ['GROUP', given.group],
    ['TRANSACTIONAL_ID', given.transactionalId],
    ['CLUSTER', given.cluster === true ? CLUSTER_RESOURCE_NAME : undefined],
    [resourceType, resourceName],
  ] as const;
  return candidates.flatMap(([type, name]) =>
    type === undefined || name === undefined ? [] : [{ resourceType: type, resourceName: name }],
  );
}

/** Returns an IP address in the form that an authorizer compares, or null if the text is not an address. */
export function canonicalAddress(text: string): string | null {
  return parseIpAddress(text) === null ? null : aclHost(text);
}

/** Kafka stores any text as a host, so a Deny ACL for `localhost` or `::1` would silently deny nothing. */
function usableHost(host = WILDCARD): string {
  if (host === WILDCARD) return host;
  if (isHostRange(host)) {
    const range = parseHostRange(host);
    if (typeof range === 'string') throw invalid(`The host ${quoted(host)} is not a valid CIDR range. ${range}`);
    return host;
  }
  const address = canonicalAddress(host);
  if (address !== null) return address;
  throw invalid(`The host ${quoted(host)} would match no client. Use an IP address, a CIDR range or *.`);
}

export function resourceNoun(type: Acl['resourceType']): string {
  return type.toLowerCase().replace('_id', ' ID').replace('_', ' ');
}

export function resourcePhrase({ resourceType, resourceName }: Resource): string {
  return resourceType === 'CLUSTER' ? 'the cluster' : `${resourceNoun(resourceType)} ${quoted(resourceName)}`;
}

function tooLarge(limit: string): TestkitError {
  return invalid(`The rules stand for more than ${limit}, which is the limit. Use prefixes, or fewer rules at a time.`);
}
