// Measures how long a three-node cluster is unavailable after a node is killed: a partition leader, the active controller, or a node that
// is both. It uses the Java clients, and the same timeouts on both servers.
import type { BenchOptions, BenchRow } from '../harness/bench.ts';
import { runCold } from '../harness/java-clients.ts';
import { alternate, KINDS_OF_THREE, rowOf } from '../harness/side-by-side.ts';
import { ThreeNodes } from '../harness/three-nodes.ts';

type Victim = 'controller' | 'leader' | 'both';

/**
 * The session timeout is shorter than Kafka's default of nine seconds. Heartbeats are frequent, so that the result hardly depends on when
 * the broker is killed between two of them.
 */
const properties = { 'broker.session.timeout.ms': '3000', 'broker.heartbeat.interval.ms': '200' };

async function failoverMs(nodes: ThreeNodes, what: Victim): Promise<number> {
  await nodes.note();
  const printed = await runCold('FailoverProgram', [nodes.bootstrap, what, nodes.processList]);
  const [milliseconds, victim] = printed.trim().split(' ').map(Number);
  if (milliseconds === undefined || victim === undefined)
    throw new Error(`expected a duration and a node id from FailoverProgram, but got: ${printed}`);
  await nodes.startAgain(victim);
  return milliseconds;
}

export async function benchFailover({ size }: BenchOptions): Promise<BenchRow[]> {
  const rounds = { smoke: 1, quick: 1, full: 7 }[size];
  const samples = await alternate(
    rounds,
    async (kind) => {
      const nodes = await ThreeNodes.start(kind, properties);
      try {
        const controller = await failoverMs(nodes, 'controller');
        const leader = await failoverMs(nodes, 'leader');
        const both = await failoverMs(nodes, 'both');
        await nodes.note();
        return { controller, leader, both };
      } finally {
        await nodes.remove();
      }
    },
    KINDS_OF_THREE[size],
  );
  const [unit, target] = ['ms', 1];
  return [
    rowOf(samples, 'leader', { name: 'kill -9 of a leader to the next acknowledged record', unit, target }),
    rowOf(samples, 'controller', { name: 'kill -9 of the active controller to the next created topic', unit, target }),
    rowOf(samples, 'both', { name: 'kill -9 of a leader that is also the active controller', unit, target }),
  ];
}
