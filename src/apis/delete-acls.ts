/**
 * DeleteAcls, key 31, versions 1-3.
 *
 * v2 flexible; v3 user resources.
 * Errors: always SECURITY_DISABLED, because there is no authorizer. Apache Kafka responds the same way without
 * `authorizer.class.name`, and clients handle this error.
 */

import { errorCode } from '../wire/errors.ts';
import { deleteAclsRequest, deleteAclsResponse } from '../wire/schema/delete-acls.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { withoutAuthorizer } from './shared/authorized-operations.ts';

export const deleteAclsHandler: Handler<typeof deleteAclsRequest, typeof deleteAclsResponse> = {
  request: deleteAclsRequest,
  response: deleteAclsResponse,
  access: [onCluster('ALTER')],
  handle: withoutAuthorizer('ACLs cannot be deleted, because this cluster has no authorizer.'),
  failed: ({ filters }, error, message) => ({
    filterResults: filters.map(() => ({ errorCode: errorCode(error), errorMessage: message })),
  }),
};
