/** `kafka-cluster cluster-id` and `api-versions` (KIP-1220), which many health checks run. */
import { LOOKUP_CLIENT_ID } from '../../base/client-traits.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import { brokerApiVersions } from './broker-api-versions.ts';
import type { Tool, ToolContext } from './tool.ts';
import { CONNECTION_OPTIONS, CONTROLLER_OPTION } from './tool-connection.ts';
import { ToolError } from './tool-error.ts';

export const kafkaCluster: Tool = {
  summary: "Prints the cluster's ID, or the API versions of every broker.",
  usesArgparse: true,
  words: 'cluster-id|api-versions',
  options: {
    'bootstrap-server': { ...CONNECTION_OPTIONS['bootstrap-server'], aliases: ['b'] },
    'command-config': { ...CONNECTION_OPTIONS['command-config'], aliases: ['c', 'config'] },
    'bootstrap-controller': { ...CONTROLLER_OPTION, aliases: ['C'] },
    id: 'unimplemented',
    'include-fenced-brokers': 'unimplemented',
  },
  async run(context) {
    const command = context.options.command();
    if (command === 'cluster-id') await printClusterId(context);
    else if (command === 'api-versions') await printApiVersions(context);
    else
      throw new ToolError(
        `Ottla implements only the commands cluster-id and api-versions, not "${command}". Use Apache Kafka's own script for the rest.`,
      );
    return 0;
  },
};

async function printClusterId({ output, connect }: ToolContext): Promise<void> {
  const { client } = await connect({ clientId: LOOKUP_CLIENT_ID });
  const { clusterId } = await client.retrying(() => client.metadata([]));
  await output.lines([`Cluster ID: ${clusterId}`]);
}

async function printApiVersions({ options, output, connect }: ToolContext): Promise<void> {
  if (options.has('bootstrap-controller')) {
    throw new ToolError('Ottla implements --bootstrap-controller only for cluster-id. Use --bootstrap-server.');
  }
  options.required('bootstrap-server');
  options.assertBeforeCommand([]);
  const { client, timeoutMs } = await connect({ clientId: LOOKUP_CLIENT_ID });
  const reports = (await brokerApiVersions(client, timeoutMs)).sort((a, b) => a.nodeId - b.nodeId);
  // Kafka's tool lists the brokers through an advertised address, so it fails if it can reach none.
  if (!reports.some(({ hasResponded }) => hasResponded)) {
    const causes = reports.flatMap(({ lines }) => lines);
    throw new TestkitError('OTTLA_TIMEOUT', ['No broker responds at its advertised address.', ...causes].join('\n'));
  }
  for (const { lines } of reports) await output.lines(lines);
}
