/**
 * CreateAcls, key 30, versions 1-3.
 *
 * v2 flexible; v3 user resources.
 * Errors: always SECURITY_DISABLED, because there is no authorizer. Apache Kafka responds the same way without
 * `authorizer.class.name`, and clients handle this error.
 */

import { errorCode } from '../wire/errors.ts';
import { createAclsRequest, createAclsResponse } from '../wire/schema/create-acls.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { withoutAuthorizer } from './shared/authorized-operations.ts';

export const createAclsHandler: Handler<typeof createAclsRequest, typeof createAclsResponse> = {
  request: createAclsRequest,
  response: createAclsResponse,
  access: [onCluster('ALTER')],
  handle: withoutAuthorizer('ACLs cannot be created, because this cluster has no authorizer.'),
  failed: ({ creations }, error, message) => ({
    results: creations.map(() => ({ errorCode: errorCode(error), errorMessage: message })),
  }),
};
