// One run of a service under chaos. It makes the calls of examples/chaos/check.js, and also counts the damage by itself.

import { Broker, type Chaos, type DeliveryGuarantee, type KafkaRecord, TestkitError } from 'ottla';
import { SHARD_CONFIG } from '../../support/clusters/short-waits.ts';
import { type Command, startService, TOPICS } from './services.ts';

export interface TrialSettings {
  readonly variant: string;
  readonly guarantee: DeliveryGuarantee;
  readonly crashes: boolean;
}

/** Each field is a number of orders. */
export interface Damage {
  readonly lost: number;
  /** The same payment was written twice, which only a producer's retry does. */
  readonly resent: number;
  /** The order has different payments, so the service handled it twice. */
  readonly reprocessed: number;
}

export interface Trial extends Damage {
  /** `passed`, or the code of the error. */
  readonly verdict: string;
  readonly message: string;
  readonly durationMs: number;
  readonly faults: readonly string[];
  readonly serviceLog: string;
}

const OUTPUTS = ['paid', 'orders.dlq'];
const ORDERS = Array.from({ length: 1000 }, (_, n) => ({ key: `order-${n}`, value: n % 10 ? `${n}` : 'free' }));

export async function runTrial(
  command: Command,
  { variant, guarantee, crashes }: TrialSettings,
  seed: number,
  brokers = 1,
): Promise<Trial> {
  const options = { port: 0, ephemeral: true, topics: TOPICS, config: SHARD_CONFIG };
  const kafka = await (brokers === 1 ? Broker.start(options) : Broker.start({ ...options, brokers }));
  const start = () => startService(command, variant, kafka.bootstrapServers);
  const services = [start()];
  const kill = () => services.at(-1)!.stop('SIGKILL');
  const crash = async () => {
    await kill();
    services.push(start());
  };
  const check = async (chaos: Chaos) => {
    try {
      await kafka.produce('orders', ORDERS);
      await chaos.stop({ afterFaults: 20 });
      await kafka.waitFor({ group: 'billing', lag: 0, timeoutMs: 30_000 });
      await kafka.verifyDelivery({ from: 'orders', to: OUTPUTS, guarantee });
      return { verdict: 'passed', message: '' };
    } catch (error) {
      if (!(error instanceof TestkitError)) throw error;
      return { verdict: error.code, message: error.message };
    }
  };
  try {
    await kafka.waitFor({ group: 'billing', members: 1, timeoutMs: 120_000 });
    const chaos = await kafka.chaos(crashes ? { seed, crash } : { seed });
    const outcome = await check(chaos);
    const { startTime, faults } = await chaos.report();
    return {
      ...outcome,
      durationMs: Date.now() - startTime,
      ...damageOf((await Promise.all(OUTPUTS.map((topic) => kafka.records(topic)))).flat()),
      faults: faults.map(({ time, kind, description }) => `${time - startTime} ms, ${kind}: ${description}`),
      serviceLog: services.map((service) => service.output().slice(-4000)).join('(killed)\n'),
    };
  } finally {
    await kill();
    await kafka.stop();
  }
}

function damageOf(outputs: readonly KafkaRecord[]): Damage {
  const payments = new Map<string, string[]>(ORDERS.map(({ key }) => [key, []]));
  for (const { key, value } of outputs) payments.get(String(key))!.push(String(value));
  const count = (matches: (values: string[]) => boolean) => [...payments.values()].filter(matches).length;
  return {
    lost: count((values) => values.length === 0),
    resent: count((values) => new Set(values).size < values.length),
    reprocessed: count((values) => new Set(values).size > 1),
  };
}
