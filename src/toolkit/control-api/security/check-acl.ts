/** Reports whether a principal may do something, and why. */
import { allowsEitherWay } from '../../../apis/shared/item-access.ts';
import { quoted } from '../../../base/phrases.ts';
import { randomUuid } from '../../../base/uuid.ts';
import { WILDCARD } from '../../../metadata/acl-binding.ts';
import { AclIndex } from '../../../security/authorization/acl-index.ts';
import {
  displayName,
  OPERATION_CODES,
  REPLACED_BY_FUNCTION,
  RESOURCE_TYPE_CODES,
} from '../../../security/authorization/acl-types.ts';
import type { Permissions } from '../../../security/authorization/permissions.ts';
import { type AccessQuery, type Verdict, verdictOfAcls } from '../../../security/authorization/verdict.ts';
import type { ClientSession } from '../../client/client-session.ts';
import { invalid, TestkitError } from '../../public/errors.ts';
import type { Acl, AclDecision, AclQuery } from '../../public/security.ts';
import type { Session } from '../session.ts';
import { aclOf } from './acl-codes.ts';
import { canonicalAddress, principalOf, resourceNoun, resourcePhrase, resourcesOf } from './acl-rules.ts';
import { describeAcls } from './acls.ts';

const ALLOW_IF_NO_ACL = 'allow.everyone.if.no.acl.found';
const NO_AUTHORIZER: Verdict = { allowed: true, reason: 'no-authorizer' };

/** Asks the broker's own authorizer. */
export function checkWithAuthorizer({ cluster: { home }, caller }: Session, given: AclQuery): AclDecision {
  const query = accessQuery(given);
  const { clientListenerName, interBrokerListenerName } = home.config;
  const listener = caller === 'owner' ? (clientListenerName ?? interBrokerListenerName) : caller.listenerName;
  const { explain } = home.authorizer;
  const client = { principal: query.principal, clientAddress: query.host, listenerName: listener };
  return decide(query, {
    verdictOf: (asked) => explain?.call(home.authorizer, { ...asked, listener }) ?? NO_AUTHORIZER,
    allowsOnAny: (...asked) =>
      explain !== undefined &&
      home.permissionsOf({ ...client, securityProtocol: 'PLAINTEXT', localHost: '' }).allowsOnAny(...asked),
  });
}

/** Applies the authorizer's rules to the ACLs that the broker lists. The message says what else could decide. */
export async function checkWithListedAcls({ client, random }: ClientSession, given: AclQuery): Promise<AclDecision> {
  const query = accessQuery(given);
  const { resourceType, resourceName } = query;
  const index = new AclIndex();
  try {
    const other = query.operation === 'IDEMPOTENT_WRITE' ? 'TOPIC' : 'CLUSTER';
    for (const filter of [{ resourceType, resourceName }, { resourceType: other }] as const)
      for (const acl of await client.retrying(() => describeAcls(client, filter))) index.set(randomUuid(random), acl);
  } catch (error) {
    if (!(error instanceof TestkitError) || error.kafkaError !== 'SECURITY_DISABLED') throw error;
    if (error.message.includes(REPLACED_BY_FUNCTION)) throw error;
    return decisionOf(query, query, NO_AUTHORIZER);
  }
  const verdict = verdictOfAcls(index, query, false);
  const isUnprotected = verdict.reason === 'no-acl' && !verdict.resourceHasAcls;
  const settings = isUnprotected ? `super.users or ${ALLOW_IF_NO_ACL}` : 'super.users';
  const decision = decide(query, {
    verdictOf: (asked) => verdictOfAcls(index, asked, false),
    allowsOnAny: (operation, type) => index.allowsOnAny(query, RESOURCE_TYPE_CODES[type], OPERATION_CODES[operation]),
  });
  const caveat = `The Kafka protocol does not reveal ${settings}, which could still allow it.`;
  return decision.allowed ? decision : { ...decision, message: `${decision.message} ${caveat}` };
}

/** Runs the handlers' own check, in which the last question decides. */
function decide(
  query: AccessQuery,
  { verdictOf, allowsOnAny }: Pick<Permissions, 'allowsOnAny'> & { verdictOf(query: AccessQuery): Verdict },
): AclDecision {
  const own = verdictOf(query);
  if (own.allowed) return decisionOf(query, query, own);

  let last: AccessQuery | undefined;
  const allows: Permissions['allows'] = (operation, resourceType, resourceName) => {
    last = { ...query, operation, resourceType, resourceName };
    return verdictOf(last).allowed;
  };
  const permissions = { isEnforced: true, allows, allowsSilently: allows, allowsOnAny };
  allowsEitherWay(permissions, query.operation, query.resourceType, query.resourceName);
  if (last !== undefined) return decisionOf(query, last, verdictOf(last));
  const message = `${query.principal} may write idempotently, because Write on any topic is sufficient for that.`;
  return { allowed: true, reason: own.reason === 'no-acl' ? 'acl' : own.reason, acl: null, message };
}

function accessQuery({ principal, operation, host = '127.0.0.1', ...resources }: AclQuery): AccessQuery {
  const [resource, another] = resourcesOf(resources);
  if (resource === undefined || another !== undefined) {
    throw invalid('Name exactly one resource: a topic, a group, a transactional ID or the cluster.');
  }
  const address = canonicalAddress(host);
  if (address === null) throw invalid(`The host must be the IP address of a client, not ${quoted(host)}.`);
  return { principal: principalOf(principal), host: address, operation, ...resource };
}

function decisionOf(query: AccessQuery, deciding: AccessQuery, verdict: Verdict): AclDecision {
  const { allowed, reason } = verdict;
  const isThroughCluster = deciding.resourceType !== query.resourceType;
  const limit = query.operation === 'DELETE' ? ', but not the deletion of their records' : '';
  const caveat = isThroughCluster ? ` That permission on the cluster covers all topics${limit}.` : '';
  const outcome = `${query.principal} is ${allowed ? 'allowed' : 'denied'} ${displayName(query.operation)}`;
  return {
    allowed,
    reason,
    acl: verdict.reason === 'acl' ? aclOf(verdict.acl) : null,
    message: `${outcome} on ${resourcePhrase(query)}, because ${causeOf(deciding, verdict)}.${caveat}`,
  };
}

function causeOf({ operation, host }: AccessQuery, verdict: Verdict): string {
  switch (verdict.reason) {
    case 'acl': {
      const acl = aclOf(verdict.acl);
      const isImplied = acl.operation !== 'ALL' && acl.operation !== operation;
      return `an ACL ${aclPhrase(acl)}${isImplied ? `, which implies ${displayName(operation)}` : ''}`;
    }
    case 'no-acl':
      return verdict.allowed ? `it has no ACL and ${ALLOW_IF_NO_ACL} is true` : `no ACL allows it from ${host}`;
    case 'authorizer-function':
      return `the authorizer function ${verdict.hasFailed ? 'threw or returned no boolean' : `returned ${verdict.allowed}`}`;
    case 'super-user':
      return 'the principal is a super user';
    case 'no-authorizer':
      return 'the broker enforces no ACLs';
  }
}

function aclPhrase(acl: Acl): string {
  const { principal, host, permission, operation, resourceType, resourceName } = acl;
  const every = `every ${resourceNoun(resourceType)}`;
  const literal = resourceName === WILDCARD ? every : resourcePhrase(acl);
  const resource = acl.patternType === 'PREFIXED' ? `${every} that begins with ${quoted(resourceName)}` : literal;
  const action = `${operation === 'ALL' ? 'all operations' : displayName(operation)} on ${resource}`;
  return `${permission === 'ALLOW' ? 'allows' : 'denies'} ${principal} ${action}${host === WILDCARD ? '' : ` from ${host}`}`;
}
