/**
 * DescribeAcls, key 29, versions 1-3.
 *
 * v2 flexible; v3 user resources.
 * Errors: always SECURITY_DISABLED, because there is no authorizer. Apache Kafka responds the same way without
 * `authorizer.class.name`, and clients handle this error.
 */

import { errorCode } from '../wire/errors.ts';
import { describeAclsRequest, describeAclsResponse } from '../wire/schema/describe-acls.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import { withoutAuthorizer } from './shared/authorized-operations.ts';

export const describeAclsHandler: Handler<typeof describeAclsRequest, typeof describeAclsResponse> = {
  request: describeAclsRequest,
  response: describeAclsResponse,
  access: [onCluster('DESCRIBE')],
  handle: withoutAuthorizer('ACLs cannot be listed, because this cluster has no authorizer.'),
  failed: (_request, error, message) => ({ errorCode: errorCode(error), errorMessage: message }),
};
