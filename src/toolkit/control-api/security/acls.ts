/** Lists, adds and removes ACLs over the Kafka protocol. */

import { OWN_SOFTWARE_NAME } from '../../../base/client-traits.ts';
import { quoted } from '../../../base/phrases.ts';
import { mapInSteps, runTimeSliced } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { type AclBinding, ANY, bindingKey, PATTERN_TYPES } from '../../../metadata/acl-binding.ts';
import { isHostRange } from '../../../metadata/acl-host-range.ts';
import { allows, CIDR_ACLS_METADATA_VERSION, METADATA_VERSION, needsFeatureLevel } from '../../../metadata/features.ts';
import { REPLACED_BY_FUNCTION, RESOURCE_TYPE_CODES } from '../../../security/authorization/acl-types.ts';
import { errorName } from '../../../wire/errors.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../../../wire/schema/api-versions.ts';
import { createAclsRequest, createAclsResponse } from '../../../wire/schema/create-acls.ts';
import { deleteAclsRequest, deleteAclsResponse } from '../../../wire/schema/delete-acls.ts';
import { describeAclsRequest, describeAclsResponse } from '../../../wire/schema/describe-acls.ts';
import type { ClientSession } from '../../client/client-session.ts';
import { olderReleaseError } from '../../client/missing-apis.ts';
import { assertSuccess, requestError } from '../../client/request-errors.ts';
import { invalid, TestkitError } from '../../public/errors.ts';
import type { Acl, AclFilter } from '../../public/security.ts';
import { aclOf, bindingOf } from './acl-codes.ts';
import { canonicalAddress, principalOf, type Resource, resourcesOf } from './acl-rules.ts';
import { type Source, untilInEffect } from './in-effect.ts';

const SORT_ORDER = [
  'principal',
  'resourceType',
  'resourceName',
  'patternType',
  'permission',
  'operation',
  'host',
] as const;

export async function listAcls(session: ClientSession, filter: AclFilter): Promise<Acl[]> {
  const { client } = session;
  const { resourceType, ...others } = filter;
  const isWholeType = resourceType !== undefined && filter.resourceName === undefined;
  const resources = isWholeType ? [{ resourceType }, ...resourcesOf(others)] : resourcesOf(filter);
  if (resources.length > 1) throw invalid('Name at most one resource whose ACLs to list.');
  const principal = filter.principal === undefined ? undefined : principalOf(filter.principal);
  const bindings = await client.retrying(() => describeAcls(client, { ...resources[0], principal }));
  return (await runTimeSliced(mapInSteps(bindings, aclOf), timeSlices(session))).sort(compareAcls);
}

function compareAcls(one: Acl, other: Acl): number {
  for (const field of SORT_ORDER) if (one[field] !== other[field]) return one[field] < other[field] ? -1 : 1;
  return 0;
}

/** A resource also selects the ACLs that apply to it through a prefix or the wildcard. */
export async function describeAcls(
  source: Source,
  { resourceType, resourceName, principal }: Partial<Resource> & { readonly principal?: string | undefined },
): Promise<AclBinding[]> {
  const { body } = await source.sendToAny(
    { request: describeAclsRequest, response: describeAclsResponse },
    {
      body: {
        resourceTypeFilter: resourceType === undefined ? ANY : RESOURCE_TYPE_CODES[resourceType],
        resourceNameFilter: resourceName ?? null,
        patternTypeFilter: resourceName === undefined ? ANY : PATTERN_TYPES.MATCH,
        principalFilter: principal ?? null,
        hostFilter: null,
        operation: ANY,
        permissionType: ANY,
      },
    },
  );
  assertAclSuccess('list the ACLs', body);
  return body.resources.flatMap(({ acls, ...pattern }) => acls.map((entry) => ({ ...pattern, ...entry })));
}

/** Sends one request, so that no client sees an Allow ACL without the Deny ACL that came with it. */
export async function addAcls(session: ClientSession, acls: readonly Acl[]): Promise<void> {
  if (acls.length === 0) return;
  const { client } = session;
  const bindings = acls.map(bindingOf);
  const creations = bindings.map((binding) => ({ ...binding, resourcePatternType: binding.patternType }));
  await client.retrying(async () => {
    await assertRangesSupported(client, acls);
    const exchange = { request: createAclsRequest, response: createAclsResponse };
    const { body } = await client.sendToAny(exchange, { body: { creations } });
    for (const result of body.results) assertAclSuccess('add the ACLs', result);
  });
  await untilInEffect(session, async (broker) => (await countPresent(broker, bindings)) === bindings.length);
}

/** The controller would refuse only the ACLs with a range and add the rest. Kafka before 4.4 would ignore the range. */
async function assertRangesSupported(source: Source, acls: readonly Acl[]): Promise<void> {
  const host = acls.find((acl) => isHostRange(acl.host))?.host;
  if (host === undefined) return;
  const { body } = await source.sendToAny(
    { request: apiVersionsRequest, response: apiVersionsResponse },
    { body: { clientSoftwareName: OWN_SOFTWARE_NAME, clientSoftwareVersion: 'unknown' } },
  );
  assertSuccess('read the feature levels', body);
  if (allows.cidrAcls(body.finalizedFeatures.find(({ name }) => name === METADATA_VERSION)?.maxVersionLevel ?? 0))
    return;
  if (!allows.cidrAcls(body.supportedFeatures.find(({ name }) => name === METADATA_VERSION)?.maxVersion ?? 0))
    throw olderReleaseError(`add an ACL for the CIDR range ${quoted(host)}`, '4.4');
  const advice = needsFeatureLevel(`The CIDR range ${quoted(host)}`, METADATA_VERSION, CIDR_ACLS_METADATA_VERSION);
  throw requestError('add the ACLs', 'UNSUPPORTED_VERSION', advice);
}

/** Returns the ACLs that existed. */
export async function removeAcls(session: ClientSession, acls: readonly Acl[]): Promise<Acl[]> {
  if (acls.length === 0) return [];
  const { client } = session;
  const removed = await client.retrying(async () => {
    const bindings = await withStoredHosts(client, acls.map(bindingOf));
    const filters = bindings.map((binding) => ({
      resourceTypeFilter: binding.resourceType,
      resourceNameFilter: binding.resourceName,
      patternTypeFilter: binding.patternType,
      principalFilter: binding.principal,
      hostFilter: binding.host,
      operation: binding.operation,
      permissionType: binding.permissionType,
    }));
    const exchange = { request: deleteAclsRequest, response: deleteAclsResponse };
    const { filterResults } = (await client.sendToAny(exchange, { body: { filters } })).body;
    for (const result of filterResults) {
      for (const each of [result, ...result.matchingAcls]) assertAclSuccess('remove the ACLs', each);
    }
    return bindings.filter((_, index) => filterResults[index]!.matchingAcls.length > 0);
  });
  if (removed.length > 0) await untilInEffect(session, async (broker) => (await countPresent(broker, removed)) === 0);
  return removed.map(aclOf);
}

/** An address such as `::1` is added in its canonical form, but another tool may have stored it as it was typed. */
async function withStoredHosts(source: Source, bindings: readonly AclBinding[]): Promise<readonly AclBinding[]> {
  const canonical = (host: string): string => canonicalAddress(host) ?? host;
  if (bindings.every(({ host }) => host === canonical(host))) return bindings;
  const stored = await storedKeys(source, bindings);
  return bindings.map((each) => (stored.has(bindingKey(each)) ? each : { ...each, host: canonical(each.host) }));
}

async function countPresent(source: Source, bindings: readonly AclBinding[]): Promise<number> {
  const stored = await storedKeys(source, bindings);
  return bindings.filter((each) => stored.has(bindingKey(each))).length;
}

/** Returns the keys of at least those of `bindings` that are stored. */
async function storedKeys(source: Source, bindings: readonly AclBinding[]): Promise<Set<string>> {
  const { principal } = bindings[0]!;
  const filter = bindings.every((each) => each.principal === principal) ? { principal } : {};
  return new Set((await describeAcls(source, filter)).map(bindingKey));
}

function assertAclSuccess(action: string, result: Parameters<typeof assertSuccess>[1]): void {
  if (errorName(result.errorCode) === 'SECURITY_DISABLED') {
    const message = result.errorMessage?.includes(REPLACED_BY_FUNCTION)
      ? `Could not ${action}, because ${REPLACED_BY_FUNCTION} on this broker.`
      : `Could not ${action}, because the broker does not use ACLs. Start Ottla with --acl and --user NAME:PASSWORD, ` +
        "or with the options 'acl' and 'users'. In a properties file, set authorizer.class.name.";
    throw new TestkitError('OTTLA_NOT_ENABLED', message, { kafkaError: 'SECURITY_DISABLED' });
  }
  assertSuccess(action, result);
}
