/**
 * DescribeAcls, key 29, versions 1-3.
 *
 * Version 2 is flexible, and version 3 adds user resources.
 * Errors: The request fails with INVALID_REQUEST if a field of the filter has the value UNKNOWN. It fails with
 * SECURITY_DISABLED if `authorizer.class.name` is not set.
 */

import { CHEAP_ITEMS_PER_STEP, runTimeSliced, type SliceBudget, type Steps } from '../base/steps.ts';
import { type AclBinding, type AclFilter, codesOf, matchesFilter, UNKNOWN } from '../metadata/acl-binding.ts';
import { errorCode, KafkaError } from '../wire/errors.ts';
import { describeAclsRequest, describeAclsResponse } from '../wire/schema/describe-acls.ts';
import type { InputOf } from '../wire/schema.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { type AclServices, enforcedAcls } from './shared/acl-services.ts';

export function describeAclsHandler(
  services: AclServices & { readonly timeBudget: SliceBudget },
): Handler<typeof describeAclsRequest, typeof describeAclsResponse> {
  return {
    request: describeAclsRequest,
    response: describeAclsResponse,
    access: [onCluster('DESCRIBE')],
    handle(filter, { usage }) {
      const acls = enforcedAcls(services, 'listed');
      if (Object.values(codesOf(filter)).includes(UNKNOWN)) {
        throw new KafkaError('INVALID_REQUEST', 'The filter has the code UNKNOWN. Use ANY to match every ACL.');
      }
      return runTimeSliced(usage.charged(describeInSteps(acls.all(), filter)), services.timeBudget);
    },
    failed: (_request, error, message) => ({ errorCode: errorCode(error), errorMessage: message }),
  };
}

type Resource = Pick<AclBinding, 'resourceType' | 'resourceName' | 'patternType'> & { readonly acls: AclBinding[] };

function* describeInSteps(acls: Iterable<AclBinding>, filter: AclFilter): Steps<InputOf<typeof describeAclsResponse>> {
  const resources = new Map<string, Resource>();
  let count = 0;
  for (const acl of acls) {
    if (++count % CHEAP_ITEMS_PER_STEP === 0) yield;
    if (!matchesFilter(filter, acl)) continue;
    const { resourceType, resourceName, patternType } = acl;
    const key = `${resourceType} ${patternType} ${resourceName}`;
    resources.getOrInsertComputed(key, () => ({ resourceType, resourceName, patternType, acls: [] })).acls.push(acl);
  }
  return { resources: [...resources.values()] };
}
