// The broker and the processes of one run. Every program reads "orders" in the group "billing". Its argument names a form, it
// prints "handled ID" for each order, and SIGTERM closes its consumer. The services of `ottla check` print nothing.
// The console consumer takes its flags as the form.
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { GroupNotes } from '../../../src/apis/evidence/group-notes.ts';
import { connect } from '../../../src/index.ts';
import { startBroker } from '../../../src/local/embedded-start.ts';
import { FRONT_ENDS } from '../../../src/local/start/front-ends.ts';
import { withPlan } from '../../../src/local/start/plan.ts';
import type { GroupCase } from '../../../src/toolkit/control-api/explain/group-case.ts';
import { type RunningProcess, startProcess } from '../../support/processes.ts';
import { javaArguments, prepareJava, preparePython, type Toolchain, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';
import { type Command, prepareService } from '../check-libraries/services.ts';
import type { Library } from '../check-libraries/variants.ts';
import { go, java, script } from '../remedies/commands.ts';

export type Program =
  'kafkajs' | 'confluent-kafka' | 'kafka-python' | 'sarama' | 'java' | 'console consumer' | `${Library} service`;
export type Stage = Awaited<ReturnType<typeof openStage>>;

const CONFIG = {
  'ottla.explain.log.enable': true,
  'offsets.topic.num.partitions': 1,
  'transaction.state.log.num.partitions': 1,
};

const here = (name: string): string => join(import.meta.dirname, 'programs', name);

export async function prepareProgram(program: Program): Promise<Toolchain<Command>> {
  switch (program) {
    case 'kafkajs':
      return script(program, here('kafkajs.cjs'));
    case 'confluent-kafka':
      return script(program, here('confluent.py'));
    case 'sarama':
      return go(here('go'));
    case 'java':
      return java(here('Job.java'));
    case 'console consumer': {
      const jars = await prepareJava();
      if (jars.kind === 'missing') return jars;
      const tool = 'org.apache.kafka.tools.consumer.ConsoleConsumer';
      return { ...jars, tools: ['java', ...javaArguments(jars.tools, '128m', tool, ['--topic', 'orders'])] };
    }
    case 'kafka-python': {
      const python = await preparePython(here('requirements.txt'));
      return python.kind === 'missing' ? python : { ...python, tools: [python.tools.python, here('kafka_python.py')] };
    }
    default:
      return prepareService(program.split(' ')[0] as Library);
  }
}

function instanceOf(running: RunningProcess) {
  return {
    exited: running.exited,
    stop: running.stop,
    signal: (signal: NodeJS.Signals) => running.child.kill(signal),
    handled: (count: number) => until(() => running.output().split('handled ').length > count),
    printed: (pattern: RegExp) => until(() => pattern.test(running.output())),
    async succeeded() {
      if ((await running.exited) !== 0) throw new Error(`The program failed:\n${running.output()}`);
    },
  };
}

export async function openStage(commands: ReadonlyMap<Program, Toolchain<Command>>, own: Program, partitions = 1) {
  const warnings: string[] = [];
  // A process that is killed misses its session timeout. That line reports the event, and accuses nobody.
  const warn = (message: string, fields: { event?: string } = {}): void => {
    if (fields.event !== 'member-timed-out') warnings.push(message);
  };
  const topics = [
    { name: 'orders', partitions },
    { name: 'orders-retry' },
    { name: 'paid', configs: { 'max.message.bytes': 10_000 } },
  ];
  // The class Broker hides its node, from which the evidence is gathered.
  const options = { port: 0, ephemeral: true, topics, config: CONFIG, logger: { warn, error: warn } };
  const { node } = await withPlan(options, FRONT_ENDS.library, startBroker);
  const kafka = await connect(node.bootstrapServers);
  const processes: RunningProcess[] = [];
  const samples: GroupCase[] = [];
  let nextId = 0;

  async function produce(orders: readonly object[]): Promise<void> {
    const records = orders.map((fields) => {
      const id = nextId++;
      return { key: String(id), value: JSON.stringify({ id, ...fields }), partition: id % partitions };
    });
    await kafka.produce('orders', records);
  }

  /** It waits for a sample, because `waitFor` polls too often for a process that runs dozens of brokers. */
  async function groupHas(isDone: (sample: GroupCase) => boolean): Promise<void> {
    const fromMs = Date.now();
    await until(() => samples.slice(-1).some((sample) => sample.nowMs > fromMs && isDone(sample)));
  }

  return {
    cluster: node.testkit.cluster,
    group(): string {
      // The console consumer generates its group ID, and NestJS appends to it.
      if (own === 'console consumer')
        return [...node.testkit.lasting(GroupNotes).members.values()].at(-1)?.group ?? 'billing';
      return own === 'nestjs service' ? 'billing-server' : 'billing';
    },
    samples,
    warnings,
    produce,
    start(form: string, program = own) {
      const [command, ...args] = toolsOf(commands.get(program)!);
      const env = { ...process.env, KAFKA_BOOTSTRAP_SERVERS: node.bootstrapServers };
      const rest =
        program === 'console consumer' ? ['--bootstrap-server', node.bootstrapServers, ...form.split(' ')] : [form];
      processes.push(startProcess(command, [...args, ...rest], { env }));
      return instanceOf(processes.at(-1)!);
    },
    /** Produces an order every second while the action runs. */
    async trickle(action: () => Promise<unknown>): Promise<void> {
      const done = action().then(() => true);
      do await produce([{}]);
      while (!(await Promise.race([done, sleep(1000)])));
    },
    groupHas,
    joined: (count: number) => groupHas(({ group, members }) => group?.state === 'Stable' && members.length === count),
    drained: () => groupHas(({ partitions }) => partitions.length > 0 && partitions.every(({ lag }) => lag === 0)),
    output: () => processes.map((each) => each.output().slice(-1500)).join('\n'),
    async close(): Promise<void> {
      await Promise.all(processes.map((each) => each.stop('SIGKILL')));
      await node.stop();
    },
  };
}
