// franz-go against the broker.

import { expect, test } from 'vitest';
import { prepareGo, toolsOf } from '../../support/toolchain.ts';
import {
  clientProgram,
  clientSuite,
  codecs,
  commonScenarios,
  copyScenario,
  expectWholeTopic,
  type SeenRecord,
} from './scenarios.ts';

const toolchain = await prepareGo();

clientSuite('franz-go', toolchain, (broker) => {
  const program = () => clientProgram(toolsOf(toolchain).program);

  commonScenarios('franz', broker, program);

  test('the version guess is Apache Kafka 4.4', async () => {
    expect(await program().run(broker(), 'version')).toEqual(['v4.4']);
  });

  test('a group of three under the KIP-848 protocol reads every record once', async () => {
    await program().run(broker(), 'create', 'franz-848', 6);
    for (const codec of codecs) await program().run(broker(), 'produce', 'franz-848', 40, codec);
    const read = await program().run(broker(), 'group', 'franz-848', 'franz-848-group', 3, 200, 'consumer');
    expectWholeTopic(read as SeenRecord[][], 40, codecs.length);
  });

  copyScenario('franz', broker, program);

  test('transactions: a read_committed consumer sees the committed records only, in order', async () => {
    await program().run(broker(), 'transactions', 'franz-transactions');
    const read = (await program().run(broker(), 'consume', 'franz-transactions', 50, 'read_committed')) as SeenRecord[];
    const expected = [0, 2, 4, 6, 8].flatMap((transaction) =>
      Array.from({ length: 10 }, (_, index) => `committed-${transaction}-${index}`),
    );
    expect(read.map((record) => record.value)).toEqual(expected);
  });
});
