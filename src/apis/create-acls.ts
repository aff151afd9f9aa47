/**
 * CreateAcls, key 30, versions 1-3.
 *
 * Version 2 is flexible, and version 3 adds user resources. This node responds only after it has begun to enforce the
 * new ACLs.
 * Errors: An ACL fails with INVALID_REQUEST if it has an unknown enum code, an empty name or host, a principal without
 * a type, a malformed CIDR range, or a cluster name other than `kafka-cluster`. A CIDR range fails with
 * UNSUPPORTED_VERSION below metadata.version 32. The request fails with POLICY_VIOLATION if it has more than 10,000 new
 * ACLs, and with UNKNOWN_SERVER_ERROR if an ACL uses the filter value ANY or MATCH. It fails with SECURITY_DISABLED if
 * `authorizer.class.name` is not set.
 */

import { FILTER_CODE_PROBLEM, hasFilterCode } from '../controller/acl-control.ts';
import type { AclBinding } from '../metadata/acl-binding.ts';
import { errorCode, KafkaError } from '../wire/errors.ts';
import { type CreateAclsRequest, createAclsRequest, createAclsResponse } from '../wire/schema/create-acls.ts';
import type { InputOf } from '../wire/schema.ts';
import type { TopicVisibility } from './admin/topic-controller.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { type AclServices, enforcedAcls } from './shared/acl-services.ts';

export function createAclsHandler(services: AclServices): Handler<typeof createAclsRequest, typeof createAclsResponse> {
  return {
    request: createAclsRequest,
    response: createAclsResponse,
    access: [onCluster('ALTER')],
    async handle({ creations }) {
      enforcedAcls(services, 'created');
      const acls = creations.map(bindingOf);
      // Kafka fails the whole request with this error, and creates none of its ACLs.
      if (acls.some(hasFilterCode)) throw new KafkaError('UNKNOWN_SERVER_ERROR', FILTER_CODE_PROBLEM);
      const results = await services.aclController.createAcls(acls);
      // On success, Kafka's error message is empty rather than null.
      return {
        results: results.map(({ error, message }) => ({ errorCode: errorCode(error), errorMessage: message ?? '' })),
      };
    },
    failed: ({ creations }, error, message) => ({
      results: creations.map(() => ({ errorCode: errorCode(error), errorMessage: message })),
    }),
  };
}

/** Delays the response of a remote controller until this broker enforces the new ACLs. */
export function createdAclsInForce(services: AclServices & { readonly topicVisibility: TopicVisibility }) {
  return async ({ creations }: CreateAclsRequest, { results = [] }: InputOf<typeof createAclsResponse>) => {
    const { acls } = services.authorizer;
    if (acls === undefined) return;
    const created = creations.filter((_, index) => results[index]?.errorCode === 0).map(bindingOf);
    await services.topicVisibility.untilVisible(() => created.every((acl) => acls.has(acl)));
  };
}

function bindingOf(creation: CreateAclsRequest['creations'][number]): AclBinding {
  const { resourceType, resourceName, resourcePatternType, principal, host, operation, permissionType } = creation;
  return { resourceType, resourceName, patternType: resourcePatternType, principal, host, operation, permissionType };
}
