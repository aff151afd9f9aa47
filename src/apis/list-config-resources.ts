/**
 * ListConfigResources, key 74, versions 0-1.
 *
 * Version 0, which was named ListClientMetricsResources, lists only client metrics subscriptions (KIP-1000). Version 1
 * lists the resources of the requested types, or of all types (KIP-1142).
 * Errors: The request fails with UNSUPPORTED_VERSION if it names a type that cannot be listed.
 */

import { configResourceType } from '../config/config-resource.ts';
import { errorCode } from '../wire/errors.ts';
import { listConfigResourcesRequest, listConfigResourcesResponse } from '../wire/schema/list-config-resources.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import type { MetadataView } from './shared/metadata-view.ts';

/** The resource types that can be listed, in the order in which Apache Kafka lists them. */
const listableTypes: readonly number[] = [
  configResourceType.TOPIC,
  configResourceType.BROKER,
  configResourceType.BROKER_LOGGER,
  configResourceType.CLIENT_METRICS,
  configResourceType.GROUP,
];

export function listConfigResourcesHandler(services: {
  readonly metadata: MetadataView;
}): Handler<typeof listConfigResourcesRequest, typeof listConfigResourcesResponse> {
  const { metadata } = services;

  /** Topics and brokers are always listed. Groups and client metrics are listed only if they have configs. */
  function namesOf(resourceType: number): readonly string[] {
    const { image } = metadata;
    switch (resourceType) {
      case configResourceType.TOPIC:
        return [...image.topicsByName.keys()];
      case configResourceType.BROKER:
      case configResourceType.BROKER_LOGGER:
        return [...image.brokers.keys()].map(String);
      default:
        return image.configs.namesOf(resourceType);
    }
  }

  return {
    request: listConfigResourcesRequest,
    response: listConfigResourcesResponse,
    access: [onCluster('DESCRIBE_CONFIGS')],
    handle({ resourceTypes }, { apiVersion }) {
      const requested = apiVersion === 0 ? [configResourceType.CLIENT_METRICS] : resourceTypes;
      if (requested.some((type) => !listableTypes.includes(type)))
        return { errorCode: errorCode('UNSUPPORTED_VERSION') };
      const types = requested.length === 0 ? listableTypes : [...new Set(requested)];
      return {
        configResources: types.flatMap((resourceType) =>
          namesOf(resourceType).map((resourceName) => ({ resourceName, resourceType })),
        ),
      };
    },
    failed: (_request, error) => ({ errorCode: errorCode(error) }),
  };
}
