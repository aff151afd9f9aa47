/**
 * UnregisterController, key 94, version 0: removes the registration of a controller that has left the cluster. It does
 * not change the voters of the quorum; RemoveRaftVoter does that.
 *
 * Errors: The request can fail with INVALID_REQUEST for the active controller, UNSUPPORTED_VERSION below
 * metadata.version 4.4-IV2, or CONTROLLER_ID_NOT_REGISTERED.
 */

import { errorCode } from '../wire/errors.ts';
import { unregisterControllerRequest, unregisterControllerResponse } from '../wire/schema/unregister-controller.ts';
import type { ClusterController } from './admin/cluster-controller.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';

export function unregisterControllerHandler(services: {
  readonly clusterController: ClusterController;
}): Handler<typeof unregisterControllerRequest, typeof unregisterControllerResponse> {
  return {
    request: unregisterControllerRequest,
    response: unregisterControllerResponse,
    access: [onCluster('ALTER')],
    async handle({ controllerId }) {
      const { error, message } = await services.clusterController.unregisterController(controllerId);
      return error === 'NONE' ? {} : { errorCode: errorCode(error), errorMessage: message };
    },
    failed: (_request, error, message) => ({ errorCode: errorCode(error), errorMessage: message }),
  };
}
