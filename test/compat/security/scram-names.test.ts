import { expect, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { run } from '../../support/processes.ts';
import { prepareKcat, toolsOf } from '../../support/toolchain.ts';

const toolchain = await prepareKcat();

test.skipIf(toolchain.kind === 'missing')(
  'librdkafka logs in with a non-ASCII SCRAM name, which Apache Kafka refuses',
  async () => {
    await using kafka = await Broker.start({
      port: 0,
      ephemeral: true,
      users: [{ username: 'café', password: 'secret' }],
      topics: ['orders'],
    });
    const login = [
      'security.protocol=SASL_PLAINTEXT',
      'sasl.mechanism=SCRAM-SHA-256',
      'sasl.username=café',
      'sasl.password=secret',
    ];
    const flags = ['-L', '-m', '60', '-b', kafka.bootstrapServers, ...login.flatMap((each) => ['-X', each])];
    expect((await run(toolsOf(toolchain).kcat, flags)).stdout).toContain('topic "orders"');
  },
);
