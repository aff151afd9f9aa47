/** Finds out over the Kafka protocol what a broker offers over HTTP, because Apache Kafka logs an HTTP request as invalid. */
import { OWN_SOFTWARE_NAME } from '../../../base/client-traits.ts';
import { version } from '../../../base/version.ts';
import type { ClusterClient } from '../../../toolkit/client/cluster-client.ts';
import { apiVersionsRequest, apiVersionsResponse } from '../../../wire/schema/api-versions.ts';

export async function hasFeature(client: ClusterClient, feature: string): Promise<boolean> {
  const exchange = { request: apiVersionsRequest, response: apiVersionsResponse };
  const request = { body: { clientSoftwareName: OWN_SOFTWARE_NAME, clientSoftwareVersion: version } };
  const { body } = await client.retrying(() => client.sendToAny(exchange, request));
  return body.supportedFeatures.some(({ name }) => name === feature);
}
