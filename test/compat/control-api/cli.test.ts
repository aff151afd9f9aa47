// The client commands that use the Kafka protocol also work against Apache Kafka.
import { afterAll, beforeAll, describe } from 'vitest';
import { clientCli } from '../../support/clients/client-cli.ts';
import { type RunningBroker, startApacheKafka } from '../../support/clusters/brokers.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { kafkaScenarios } from '../../unit/cli/client/kafka-scenarios.ts';

const java = await prepareJava();

describe.skipIf(java.kind === 'missing')(suiteTitle('on Apache Kafka', java), () => {
  let broker: RunningBroker;
  beforeAll(async () => {
    broker = await startApacheKafka(toolsOf(java));
  });
  afterAll(() => broker?.remove());
  kafkaScenarios((line, options) => clientCli('--bootstrap', broker.bootstrap)(line, options));
});
