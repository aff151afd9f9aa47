/**
 * The permission that each route needs before the broker reads its query or its body. It is checked with the path
 * alone. The operation then makes the checks that depend on the rest of its input, as the Kafka APIs do.
 */

import { quoted } from '../../../base/phrases.ts';
import { AUTHORIZATION_ERRORS, CLUSTER_RESOURCE_NAME, displayName } from '../../../security/authorization/acl-types.ts';
import type { Permissions } from '../../../security/authorization/permissions.ts';
import type { Permission } from '../../public/definition.ts';
import { TestkitError } from '../../public/errors.ts';
import type { OperationName } from '../../public/operations.ts';
import type { RouteMatch } from './router.ts';
import { ROUTES } from './routes.ts';

/** Reading, writing, deleting or altering a resource implies the permission to describe it. */
const IMPLYING_DESCRIBE = ['DESCRIBE', 'READ', 'WRITE', 'DELETE', 'ALTER'] as const;

/** Throws a TestkitError if the call is bound to be denied, whatever its query and its body hold. */
export function assertAccess(permissions: Permissions, { name, fields }: RouteMatch): void {
  const needs = ROUTES[name].permissions;
  const resourceOf = ([, type]: Permission) =>
    type === 'CLUSTER' ? CLUSTER_RESOURCE_NAME : fields[type.toLowerCase()];
  const isMet = (need: Permission): boolean => {
    const [operation, type] = need;
    const resource = resourceOf(need);
    if (resource !== undefined) return permissions.allowsSilently(operation, type, resource);
    const operations = operation === 'DESCRIBE' ? IMPLYING_DESCRIBE : [operation];
    return operations.some((each) => permissions.allowsOnAny(each, type));
  };
  if (needs.length === 0 || needs.some(isMet)) return;
  const logged = needs.find((need) => resourceOf(need) !== undefined);
  // This second check logs the denial.
  if (logged !== undefined) permissions.allows(...logged, resourceOf(logged)!);
  const phrases = needs.map((need) => {
    const resource = resourceOf(need);
    return phraseOf(need, (type) => (resource === undefined ? `a ${type}` : `${type} ${quoted(resource)}`));
  });
  const type = needs[0]![1];
  const kafkaError = AUTHORIZATION_ERRORS[type];
  const advice = type === 'CLUSTER' ? '' : `: ${kafkaError}. Add an ACL that allows it, or log in as another user`;
  throw new TestkitError('OTTLA_NOT_AUTHORIZED', `This call needs ${phrases.join(' or ')}${advice}.`, { kafkaError });
}

/** Returns a sentence for the OpenAPI description, or undefined if the route needs no permission. */
export function accessDescription(name: OperationName): string | undefined {
  const article = ROUTES[name].path.startsWith('/schemas') ? 'any' : 'the';
  const phrases = ROUTES[name].permissions.map((need) => phraseOf(need, (type) => `${article} ${type}`));
  return phrases.length === 0 ? undefined : `It needs ${phrases.join(' or ')}.`;
}

function phraseOf([operation, type]: Permission, resource: (type: string) => string): string {
  return `the ${displayName(operation)} permission on ${type === 'CLUSTER' ? 'the cluster' : resource(type.toLowerCase().replace('_id', ' ID'))}`;
}
