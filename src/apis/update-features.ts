/**
 * UpdateFeatures, key 57, versions 0-2 (KIP-584).
 *
 * Version 1 adds upgrade types and the `validateOnly` flag (KIP-778). Version 2 returns a single error instead of one
 * result per feature (KIP-1022).
 * Errors: The request can fail with INVALID_UPDATE_VERSION.
 */

import type { UpgradeType } from '../controller/feature-control.ts';
import { errorCode } from '../wire/errors.ts';
import { updateFeaturesRequest, updateFeaturesResponse } from '../wire/schema/update-features.ts';
import type { ClusterController } from './admin/cluster-controller.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';

/** The upgrade types, indexed by their code on the wire. */
const upgradeTypes: readonly UpgradeType[] = ['unknown', 'upgrade', 'safe downgrade', 'unsafe downgrade'];
const LAST_VERSION_WITH_RESULTS = 1;

export function updateFeaturesHandler(services: {
  readonly clusterController: ClusterController;
}): Handler<typeof updateFeaturesRequest, typeof updateFeaturesResponse> {
  return {
    request: updateFeaturesRequest,
    response: updateFeaturesResponse,
    access: [onCluster('ALTER')],
    async handle({ featureUpdates, validateOnly }, { apiVersion }) {
      // If a feature is listed twice, its last update wins.
      const updates = new Map(
        featureUpdates.map(({ feature, maxVersionLevel, upgradeType }) => [
          feature,
          { name: feature, level: maxVersionLevel, upgradeType: upgradeTypes[upgradeType] ?? 'unknown' },
        ]),
      );

      const { error, message } = await services.clusterController.updateFeatures({
        updates: [...updates.values()],
        validateOnly,
      });
      if (error !== 'NONE') {
        const errorMessage = `No feature was updated. ${message}`;
        return { errorCode: errorCode(error), errorMessage };
      }

      // In v0 and v1, a successful per-feature result has the error message "NONE" rather than null.
      return {
        errorMessage: null,
        ...(apiVersion > LAST_VERSION_WITH_RESULTS
          ? {}
          : { results: featureUpdates.map(({ feature }) => ({ feature, errorMessage: 'NONE' })) }),
      };
    },

    failed: ({ featureUpdates }, error, message, { apiVersion }) => ({
      errorCode: errorCode(error),
      errorMessage: message,
      ...(apiVersion > LAST_VERSION_WITH_RESULTS || error === 'CLUSTER_AUTHORIZATION_FAILED'
        ? {}
        : {
            results: featureUpdates.map(({ feature }) => ({
              feature,
              errorCode: errorCode(error),
              errorMessage: message,
            })),
          }),
    }),
  };
}
