/**
 * DeleteAcls, key 31, versions 1-3.
 *
 * Version 2 is flexible, and version 3 adds user resources. This node responds only after it has stopped applying the
 * deleted ACLs.
 * Errors: A filter fails with INVALID_REQUEST if it has an unknown enum code. All filters fail with that error if
 * together they match more than 10,000 ACLs. The request fails with SECURITY_DISABLED if `authorizer.class.name` is not
 * set.
 */

import type { AclBinding } from '../metadata/acl-binding.ts';
import { errorCode } from '../wire/errors.ts';
import { type DeleteAclsRequest, deleteAclsRequest, deleteAclsResponse } from '../wire/schema/delete-acls.ts';
import type { InputOf } from '../wire/schema.ts';
import type { TopicVisibility } from './admin/topic-controller.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { type AclServices, enforcedAcls } from './shared/acl-services.ts';

export function deleteAclsHandler(services: AclServices): Handler<typeof deleteAclsRequest, typeof deleteAclsResponse> {
  return {
    request: deleteAclsRequest,
    response: deleteAclsResponse,
    access: [onCluster('ALTER')],
    async handle({ filters }) {
      enforcedAcls(services, 'deleted');
      const results = await services.aclController.deleteAcls(filters);
      return {
        filterResults: results.map(({ error, message, deleted }) => ({
          errorCode: errorCode(error),
          errorMessage: message,
          matchingAcls: deleted.map((acl) => ({ ...acl, errorMessage: null })),
        })),
      };
    },
    failed: ({ filters }, error, message) => ({
      filterResults: filters.map(() => ({ errorCode: errorCode(error), errorMessage: message })),
    }),
  };
}

/** Delays the response of a remote controller until this broker has dropped the deleted ACLs. */
export function deletedAclsGone(services: AclServices & { readonly topicVisibility: TopicVisibility }) {
  return async (_request: DeleteAclsRequest, { filterResults = [] }: InputOf<typeof deleteAclsResponse>) => {
    const { acls } = services.authorizer;
    if (acls === undefined) return;
    // The cast is safe, because a decoded response has every field.
    const deleted = filterResults.flatMap(({ matchingAcls = [] }) => matchingAcls) as AclBinding[];
    await services.topicVisibility.untilVisible(() => !deleted.some((acl) => acls.has(acl)));
  };
}
