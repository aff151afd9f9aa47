/**
 * CreateAcls, key 30, versions 1-3.
 *
 * v2 flexible; v3 user resources. Errors: SECURITY_DISABLED always: there is no authorizer, as in Apache Kafka without
 * `authorizer.class.name`. Clients know that answer, and go on.
 */
import { errorCode } from '../wire/errors.ts';
import { createAclsRequest, createAclsResponse } from '../wire/schema/create-acls.ts';
import type { Handler } from './handler.ts';
import { withoutAuthorizer } from './shared/authorized-operations.ts';

export const createAclsHandler: Handler<typeof createAclsRequest, typeof createAclsResponse> = {
  request: createAclsRequest,
  response: createAclsResponse,
  handle: withoutAuthorizer('ACLs cannot be created, because this cluster has no authorizer.'),
  failed: ({ creations }, error, message) => ({
    results: creations.map(() => ({ errorCode: errorCode(error), errorMessage: message })),
  }),
};
