// Runs Apache Kafka's unmodified Java clients against Ottla and Apache Kafka, with groups under both protocols and with transactions. The
// scenarios are in programs/ClientScenarios.java. In each, the application must see the same behaviour from both brokers.

import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type RunningBroker, startApacheKafka, startTested } from '../../support/clusters/brokers.ts';
import { runOrThrow } from '../../support/processes.ts';
import { prepareJava, programArguments, suiteTitle, toolsOf } from '../../support/toolchain.ts';

const toolchain = await prepareJava();

/** The program's output, by scenario. */
async function runScenarios(broker: RunningBroker): Promise<Map<string, string>> {
  const args = programArguments(toolsOf(toolchain), '384m', 'ClientScenarios', [broker.bootstrap]);
  const output = await runOrThrow('java', args, { timeoutMs: 590_000 });
  const scenarios = new Map<string, string>();
  let name = '';
  for (const line of output.split('\n').filter(Boolean)) {
    if (!line.startsWith(' ')) name = line;
    scenarios.set(name, line.startsWith(' ') ? `${scenarios.get(name)}${line.trim()}\n` : '');
  }
  return scenarios;
}

/** Ottla follows later Apache Kafka releases (KAFKA-20785): a commit after a timeout has aborted the transaction fails as a fenced producer. */
const asLater = (text: string): string =>
  text.replace('after its time: InvalidTxnStateException', 'after its time: ProducerFencedException');

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('Apache Kafka 4.4.0 Java clients', toolchain), () => {
  const brokers: RunningBroker[] = [];

  beforeAll(async () => {
    const java = toolsOf(toolchain);
    const properties = {
      'group.min.session.timeout.ms': '1000',
      'transaction.abort.timed.out.transaction.cleanup.interval.ms': '200',
    };
    brokers.push(...(await Promise.all([startTested({ properties }), startApacheKafka(java, { properties })])));
  });

  afterAll(async () => {
    await Promise.all(brokers.map((broker) => broker.remove()));
  });

  test('groups and transactions look the same to the application', { timeout: 600_000 }, async () => {
    const [ottla, apache] = await Promise.all(brokers.map(runScenarios));
    expect(ottla!.size).toBeGreaterThan(30);
    for (const [name, text] of apache!) expect.soft(`${name}\n${ottla!.get(name)}`).toBe(`${name}\n${asLater(text)}`);
    // Two sides that fail in the same way would also be equal.
    for (const [name, text] of ottla!) expect.soft(text, name).not.toContain('ended with');
  });
});
