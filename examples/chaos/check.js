// Runs a service under chaos, and fails if it breaks its guarantee.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { Broker } from 'ottla';

const [guarantee, seed, command, ...args] = process.argv.slice(2);
if (command === undefined) throw new Error('Usage: node check.js at-least-once|exactly-once SEED COMMAND...');

const topics = ['orders', 'paid', 'orders.dlq'].map((name) => ({ name, partitions: 3 }));
const orders = Array.from({ length: 1000 }, (_, n) => ({ key: `order-${n}`, value: n % 10 ? `${n}` : 'free' }));
const kafka = await Broker.start({ port: 0, ephemeral: true, topics });

function startService() {
  const env = { ...process.env, KAFKA_BOOTSTRAP_SERVERS: kafka.bootstrapServers };
  const child = spawn(command, args, { env, stdio: 'inherit' });
  const exited = once(child, 'exit');
  return {
    async kill() {
      child.kill('SIGKILL');
      await exited;
    },
  };
}

let service = startService();
async function crash() {
  await service.kill();
  service = startService();
}

try {
  await kafka.waitFor({ group: 'billing', members: 1, timeoutMs: 60_000 });
  const chaos = await kafka.chaos({ seed: Number(seed), crash });
  await kafka.produce('orders', orders);
  await chaos.stop({ afterFaults: 20 });
  await kafka.waitFor({ group: 'billing', lag: 0, timeoutMs: 30_000 });
  console.log(await kafka.verifyDelivery({ from: 'orders', to: ['paid', 'orders.dlq'], guarantee }));
} finally {
  await service.kill();
  await kafka.stop();
}
