// ACLs as data, and the three ACL APIs over a raw connection.

import type { AclBinding, AclFilter } from '../../../src/metadata/acl-binding.ts';
import { errorName } from '../../../src/wire/errors.ts';
import type { CreateAclsResponse } from '../../../src/wire/schema/create-acls.ts';
import type { DeleteAclsResponse } from '../../../src/wire/schema/delete-acls.ts';
import type { DescribeAclsResponse } from '../../../src/wire/schema/describe-acls.ts';
import type { Ask } from '../clusters/jbod-node.ts';
import { type Body, RawConnection } from './raw-client.ts';

export const [TOPIC, GROUP, CLUSTER] = [2, 3, 4];
export const [ANY, MATCH, LITERAL, PREFIXED] = [1, 2, 3, 4];
export const [DENY, ALLOW] = [2, 3];
/** The operation that stands for all others. */
export const ALL = 2;

export const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer';

/** By default, it allows alice to read the topic `orders`. */
export function acl(fields: Partial<AclBinding> = {}): AclBinding {
  const resource = { resourceType: TOPIC, resourceName: 'orders', patternType: LITERAL };
  return { ...resource, principal: 'User:alice', host: '*', operation: 3, permissionType: ALLOW, ...fields };
}

/** By default, it matches every ACL. */
export function aclFilter(fields: Partial<AclFilter> = {}): AclFilter {
  const resource = { resourceTypeFilter: ANY, resourceNameFilter: null, patternTypeFilter: ANY };
  return { ...resource, principalFilter: null, hostFilter: null, operation: ANY, permissionType: ANY, ...fields };
}

export function creationOf({ patternType, ...rest }: AclBinding): object {
  return { ...rest, resourcePatternType: patternType };
}

/** Returns the error of each ACL. */
export async function createAcls(ask: Ask, acls: readonly AclBinding[], version = 3): Promise<string[]> {
  const { results } = await ask<CreateAclsResponse>('CreateAcls', version, { creations: acls.map(creationOf) });
  return results.map(({ errorCode }) => errorName(errorCode));
}

/** Returns, for each filter, its error or the number of ACLs that it deleted. */
export async function deleteAcls(ask: Ask, filters: readonly AclFilter[], version = 3): Promise<(string | number)[]> {
  const { filterResults } = await ask<DeleteAclsResponse>('DeleteAcls', version, { filters });
  return filterResults.map(({ errorCode, matchingAcls }) =>
    errorCode === 0 ? matchingAcls.length : errorName(errorCode),
  );
}

/** Returns the ACLs in a fixed order. Throws the name of the error, if there is one. */
export async function describeAcls(ask: Ask, filter = aclFilter(), version = 3): Promise<AclBinding[]> {
  const { errorCode, resources } = await ask<DescribeAclsResponse>('DescribeAcls', version, filter);
  if (errorCode !== 0) throw new Error(errorName(errorCode));
  return sortedAcls(resources.flatMap(({ acls, ...resource }) => acls.map((entry) => acl({ ...resource, ...entry }))));
}

export function sortedAcls(acls: readonly AclBinding[]): AclBinding[] {
  const keyed = acls.map((each) => ({ each, key: JSON.stringify(acl(each)) }));
  return keyed.sort((a, b) => (a.key < b.key ? -1 : 1)).map(({ each }) => each);
}

/** Connects to `host:port`. Disposing of the function closes the connection. */
export async function askAt(address: string, silenceMs?: number): Promise<Ask & Disposable> {
  const [host = '', port] = address.split(':');
  const connection = await RawConnection.open({ host, port: Number(port) });
  const ask: Ask = async <T>(api: string, version: number, body: object) => {
    const answer = await connection.send({ api, version, body: body as Body }, silenceMs);
    if (answer.kind !== 'answer') throw new Error(`${api}: ${answer.kind}`);
    return answer.body as T;
  };
  return Object.assign(ask, { [Symbol.dispose]: () => connection.close() });
}
