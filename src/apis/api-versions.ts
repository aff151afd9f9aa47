/**
 * ApiVersions, key 18, versions 0-5.
 *
 * Version 1 adds the throttle time. Version 3 is flexible, and adds the client software name and version (KIP-511) and
 * features (KIP-584). Version 4 also lists supported features whose minimum level is 0, which older clients cannot read
 * (KAFKA-17492). In version 5 the client may name the cluster and the node that it expects at this address (KIP-1242).
 * Every version uses response header v0.
 * Errors: The request fails with INVALID_REQUEST if the client software name or version is invalid, or if it has only
 * one of the cluster id and the node id. It fails with REBOOTSTRAP_REQUIRED if it was meant for another broker, and the
 * connection is then closed. For an unsupported request version, the dispatcher sends UNSUPPORTED_VERSION in a version 0
 * response.
 */
import { isOwnClient, OTTLA_FEATURE, REGISTRY_FEATURE } from '../base/client-traits.ts';
import { errorCode } from '../wire/errors.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../wire/schema/api-versions.ts';
import type { InputOf } from '../wire/schema.ts';
import type { VersionRange } from '../wire/versions.ts';
import type { Handler } from './handler.ts';

export interface AdvertisedApi {
  readonly apiKey: number;
  readonly advertised: VersionRange;
}

export interface FeatureView {
  /** The feature levels that this broker supports, by feature name. */
  readonly supported: ReadonlyMap<string, VersionRange>;
  /** The cluster's finalized feature levels. Level 0 means that a feature is disabled. */
  readonly finalized: ReadonlyMap<string, number>;
  /** The offset of the metadata image that `finalized` comes from, or -1 before the first image. */
  readonly finalizedEpoch: number;
}

export interface ApiVersionsServices {
  /** Returns every API in the table, in ascending order of key. */
  readonly apis: () => readonly AdvertisedApi[];
  readonly features: () => FeatureView;
  /** Whether the broker's own schema registry is on, and its topic exists. */
  readonly hasSchemas?: (() => boolean) | undefined;
  /** Omitted for a controller listener, where Apache Kafka does not compare the ids either. */
  readonly broker?: { readonly clusterId: string; readonly brokerId: number };
}

const NO_NODE_ID = -1;
const SOFTWARE_NAME = /^[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?$/;

export function apiVersionsHandler(
  services: ApiVersionsServices,
): Handler<typeof apiVersionsRequest, typeof apiVersionsResponse> {
  return {
    request: apiVersionsRequest,
    response: apiVersionsResponse,
    access: 'anyone',
    handle(request, context) {
      const { clusterId, nodeId } = request;
      if ((clusterId === null) !== (nodeId === NO_NODE_ID)) return { errorCode: errorCode('INVALID_REQUEST') };
      if (context.apiVersion >= 3) {
        const { clientSoftwareName, clientSoftwareVersion } = request;
        if (!SOFTWARE_NAME.test(clientSoftwareName) || !SOFTWARE_NAME.test(clientSoftwareVersion)) {
          return { errorCode: errorCode('INVALID_REQUEST') };
        }
        context.connection.clientSoftwareName = clientSoftwareName;
        context.connection.clientSoftwareVersion = clientSoftwareVersion;
      }

      // The request that precedes a SASL login is not compared, as in Apache Kafka. Clients send another after the login.
      const isBeforeLogin = context.connection.loginPhase !== undefined;
      const broker = isBeforeLogin ? undefined : services.broker;
      if (
        broker !== undefined &&
        clusterId !== null &&
        (clusterId !== broker.clusterId || nodeId !== broker.brokerId)
      ) {
        return { errorCode: errorCode('REBOOTSTRAP_REQUIRED') };
      }

      const features = services.features();
      const supported = [...features.supported].filter(([, levels]) => context.apiVersion >= 4 || levels.min > 0);
      if (!isBeforeLogin && isOwnClient(request.clientSoftwareName)) {
        supported.push([OTTLA_FEATURE, { min: 1, max: 1 }]);
        if (services.hasSchemas?.() === true) supported.push([REGISTRY_FEATURE, { min: 1, max: 1 }]);
      }
      const finalized = [...features.finalized].filter(([, level]) => level > 0);
      return {
        apiKeys: services.apis().map(versionsOf),
        supportedFeatures: supported.map(([name, levels]) => ({
          name,
          minVersion: levels.min,
          maxVersion: levels.max,
        })),
        finalizedFeaturesEpoch: features.finalizedEpoch,
        finalizedFeatures: finalized.map(([name, level]) => ({ name, minVersionLevel: level, maxVersionLevel: level })),
      };
    },
    failed: (_request, error) => ({ errorCode: errorCode(error) }),
    // When the Java client 4.4.0 rebootstraps, it closes all connections except the one to its group coordinator. If
    // the error arrived on that connection, the client would never use or replace it, and would not rejoin its group.
    reasonToClose: (response) =>
      response.errorCode === errorCode('REBOOTSTRAP_REQUIRED')
        ? 'the client expects another cluster or node at this address, and was told to return to its bootstrap servers'
        : null,
  };
}

/**
 * The response to an unsupported version of ApiVersions. It is always encoded as v0, and lists the supported versions
 * so that the client can retry with one of them.
 */
export function unsupportedApiVersionsResponse(versions: VersionRange): InputOf<typeof apiVersionsResponse> {
  return {
    errorCode: errorCode('UNSUPPORTED_VERSION'),
    apiKeys: [versionsOf({ apiKey: apiVersionsRequest.apiKey ?? 0, advertised: versions })],
  };
}

function versionsOf(api: AdvertisedApi): { apiKey: number; minVersion: number; maxVersion: number } {
  return { apiKey: api.apiKey, minVersion: api.advertised.min, maxVersion: api.advertised.max };
}
