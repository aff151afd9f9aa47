import { DynamicBrokerConfig } from '../../../src/config/dynamic-broker-config.ts';
import { loadNodeConfig } from '../../../src/config/node-config.ts';

const nodeProperties = [
  'process.roles=broker,controller',
  'node.id=1',
  'controller.listener.names=CONTROLLER',
  'listeners=PLAINTEXT://127.0.0.1:21092,CONTROLLER://127.0.0.1:21093',
  'controller.quorum.bootstrap.servers=127.0.0.1:21093',
].join('\n');

/** Returns the config of broker 1, with Kafka's defaults and the `extra` property lines. */
export function testBrokerConfig(extra = ''): DynamicBrokerConfig {
  return new DynamicBrokerConfig(loadNodeConfig({ file: `${nodeProperties}\n${extra}` }));
}
