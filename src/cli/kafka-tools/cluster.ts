/** `kafka-cluster cluster-id`, which many health checks run. */
import type { Tool } from './tool.ts';
import { CONNECTION_OPTIONS } from './tool-connection.ts';
import { ToolError } from './tool-error.ts';

export const kafkaCluster: Tool = {
  summary: "Prints the cluster's ID.",
  usesArgparse: true,
  words: 'cluster-id',
  options: {
    'bootstrap-server': { ...CONNECTION_OPTIONS['bootstrap-server'], aliases: ['b'] },
    'command-config': { ...CONNECTION_OPTIONS['command-config'], aliases: ['c', 'config'] },
    'bootstrap-controller': 'unimplemented',
    C: 'unimplemented',
    id: 'unimplemented',
    'include-fenced-brokers': 'unimplemented',
  },
  async run({ options, output, connect }) {
    const command = options.words.join(' ');
    if (command !== 'cluster-id')
      throw new ToolError(`Ottla implements only the command cluster-id, not "${command}".`);
    const { client } = await connect();
    const { clusterId } = await client.retrying(() => client.metadata([]));
    await output.lines([`Cluster ID: ${clusterId}`]);
    return 0;
  },
};
