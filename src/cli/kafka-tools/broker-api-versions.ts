/** `kafka-broker-api-versions`, the most common health check. */

import { LOOKUP_CLIENT_ID, OWN_SOFTWARE_NAME } from '../../base/client-traits.ts';
import { version } from '../../base/version.ts';
import { releaseTable } from '../../releases/emulation/tables/release-table.ts';
import type { ClusterClient } from '../../toolkit/client/cluster-client.ts';
import { assertSuccess } from '../../toolkit/client/request-errors.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import { type ApiVersionsResponse, apiVersionsRequest, apiVersionsResponse } from '../../wire/schema/api-versions.ts';
import type { Tool } from './tool.ts';
import { CONNECTION_OPTIONS } from './tool-connection.ts';

/** Kafka's tool gives up much sooner than those that use the Admin client. */
const WAIT_MS = 5000;

/** The release's table lacks these APIs, because a broker lists them only if it has a telemetry plugin. */
const TELEMETRY_APIS = new Map([
  [71, { name: 'GetTelemetrySubscriptions', min: 0, max: 0 }],
  [72, { name: 'PushTelemetry', min: 0, max: 0 }],
]);

export const kafkaBrokerApiVersions: Tool = {
  summary: 'Prints the API versions of every broker.',
  options: CONNECTION_OPTIONS,
  async run({ options, output, connect }) {
    options.required('bootstrap-server');
    const { client } = await connect({ clientId: LOOKUP_CLIENT_ID, waitMs: WAIT_MS });
    for (const { lines } of await brokerApiVersions(client, 0)) await output.lines(lines);
    // As in Kafka, a broker's failure leaves the exit code 0. A container often cannot reach the address that it advertises.
    return 0;
  },
};

interface BrokerReport {
  readonly nodeId: number;
  readonly hasResponded: boolean;
  readonly lines: readonly string[];
}

export async function brokerApiVersions(client: ClusterClient, retryMs: number): Promise<BrokerReport[]> {
  const { brokers } = await client.retrying(() => client.metadata([]), retryMs);
  const exchange = { request: apiVersionsRequest, response: apiVersionsResponse };
  const request = { body: { clientSoftwareName: OWN_SOFTWARE_NAME, clientSoftwareVersion: version } };
  const reports = brokers.map(async ({ nodeId, host, port, rack }) => {
    const broker = `${host}:${port} (id: ${nodeId} rack: ${rack} isFenced: false) ->`;
    try {
      const { body } = await client.retrying(() => client.send(nodeId, exchange, request), retryMs);
      assertSuccess('read the API versions', body);
      const apis = apiTexts(body).map((text, index, all) => `\t${text}${index < all.length - 1 ? ',' : ''}`);
      return { nodeId, hasResponded: true, lines: [`${broker} (`, ...apis, ')'] };
    } catch (error) {
      if (!(error instanceof TestkitError)) throw error;
      return { nodeId, hasResponded: false, lines: [`${broker} ERROR: ${error.message}`] };
    }
  });
  return Promise.all(reports);
}

/** The usable version is the one that a Java client of Kafka 4.4 would choose. */
function apiTexts({ apiKeys }: ApiVersionsResponse): string[] {
  const known = new Map([...TELEMETRY_APIS, ...releaseTable('4.4').apis]);
  const texts = new Map([...known].map(([key, { name }]) => [key, `${name}(${key}): UNSUPPORTED`]));
  for (const { apiKey, minVersion, maxVersion } of apiKeys) {
    const api = known.get(apiKey);
    const range = minVersion === maxVersion ? minVersion : `${minVersion} to ${maxVersion}`;
    let text = `${api?.name ?? 'UNKNOWN'}(${apiKey}): ${range}`;
    if (api !== undefined) {
      const mismatch = api.max < minVersion ? 'new' : maxVersion < api.min ? 'old' : null;
      text += mismatch === null ? ` [usable: ${Math.min(api.max, maxVersion)}]` : ` [unusable: node too ${mismatch}]`;
    }
    texts.set(apiKey, text);
  }
  return [...texts].sort(([a], [b]) => a - b).map(([, text]) => text);
}
