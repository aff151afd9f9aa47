/** `cub kafka-ready` of Confluent's images, which init containers and health checks run. */
import type { Tool } from './tool.ts';
import { CONNECTION_OPTIONS, waitForBrokers } from './tool-connection.ts';
import { ToolError } from './tool-error.ts';
import { parseInteger } from './tool-options.ts';

export const cub: Tool = {
  summary: 'Waits until the cluster has at least this many brokers.',
  usesArgparse: true,
  words: 'kafka-ready <brokers> <seconds>',
  options: {
    'bootstrap-server': { ...CONNECTION_OPTIONS['bootstrap-server'], aliases: ['b', 'bootstrap_broker_list'] },
    'command-config': { ...CONNECTION_OPTIONS['command-config'], aliases: ['c', 'config'] },
    zookeeper_connect: { value: 'host:port', aliases: ['z'], help: 'refused, because there is no ZooKeeper' },
    'security-protocol': 'unimplemented',
  },
  async run({ options, connect }) {
    const [command = '', ...numbers] = options.words;
    if (command !== 'kafka-ready')
      throw new ToolError(`Ottla does not implement cub ${command}, only cub kafka-ready.`);
    if (numbers.length !== 2)
      throw new ToolError('Give the number of brokers and the seconds: cub kafka-ready -b localhost:9092 1 30');
    if (options.has('zookeeper_connect')) {
      throw new ToolError(
        `There is no ZooKeeper. Give the broker's address instead:\n  cub kafka-ready -b localhost:9092 ${numbers.join(' ')}`,
      );
    }
    const count = parseInteger(numbers[0]!, 'The number of brokers');
    const timeoutMs = 1000 * parseInteger(numbers[1]!, 'The timeout');
    await waitForBrokers((await connect({ waitMs: 0 })).client, { count, timeoutMs });
    return 0;
  },
};
