// Runs the check's engine on a model service.
import { pause } from '../../../src/base/abortable-waits.ts';
import { SeededRandom } from '../../../src/base/seeded-random.ts';
import { runCheck } from '../../../src/toolkit/check/check.ts';
import { type Feeder, isBelow } from '../../../src/toolkit/check/feeder.ts';
import { InputNumbers } from '../../../src/toolkit/check/input-numbers.ts';
import { Rows } from '../../../src/toolkit/check/rows.ts';
import type { CheckSpec } from '../../../src/toolkit/check/spec.ts';
import { type RequestFault, Traffic } from '../../../src/toolkit/check/traffic.ts';
import { Trial } from '../../../src/toolkit/check/trial.ts';
import { type CheckResult, Inconclusive } from '../../../src/toolkit/check/verdict.ts';
import { ModelCluster, PARTITIONS } from './model-cluster.ts';
import { HABITS, ModelService } from './model-service.ts';

export type Habits = Partial<typeof HABITS>;

export interface Options extends Partial<Omit<CheckSpec, 'delivery'>> {
  delivery?: Partial<CheckSpec['delivery']>;
  /** The key of every input. */
  key?: string;
  hasDependency?: boolean;
  misdirection?: string;
  /** It turns the IDs into the output of the query of rows. */
  printed?: (ids: string[]) => string[];
  latencyMs?: number;
  /** The user has not given the query of rows. */
  hidesRows?: boolean;
  seed?: number;
  onCluster?: (cluster: ModelCluster) => void;
  /** What the query of rows does while the table is locked. By default it waits. */
  onLock?: 'waits' | 'fails';
  /** It gets each fault of the dependency, with the time for which it was in force. */
  onFault?: (fault: RequestFault, durationMs: number) => void;
}

export async function check(chosen: Habits, options: Options = {}): Promise<CheckResult> {
  const habits = { ...HABITS, ...chosen };
  const { hasDependency, misdirection = null, printed = (ids) => ids, latencyMs = 600, instances = 1 } = options;
  const { timeoutMs = 60_000, onLock } = options;
  const cluster = new ModelCluster(latencyMs);
  cluster.ownTopics.push(...[habits.retryTopic, habits.readsDeadLetters && habits.deadLetterTopic].filter(Boolean));
  if (habits.endpoint !== null) cluster.inputTopics.length = 0;
  options.onCluster?.(cluster);
  const random = new SeededRandom(options.seed ?? 1);
  const numbers = new InputNumbers({ nextInt: (bound) => random.below(bound) });
  const traffic = hasDependency ? timedTraffic(cluster, numbers, options) : undefined;
  const service = new ModelService(cluster, habits, instances, traffic);
  const query = async () => {
    for (const endMs = cluster.time.nowMs + timeoutMs; service.isLocked; await pause(cluster.session, 50)) {
      if (onLock === 'fails' || cluster.time.nowMs > endMs) return new Inconclusive('ids-command', 'It is locked.');
    }
    return printed([...service.rows]);
  };
  const rows = habits.writes.includes('row') && !options.hidesRows ? new Rows(query) : null;
  const isFed = habits.endpoint !== null;
  const to = isFed || habits.writes.includes('topic') ? ['paid'] : [];
  const delivery = { from: isFed ? [] : ['orders'], to, ...options.delivery };
  const proxy = { connectError: null, dropConnections: () => undefined };
  const trial = new Trial(
    { ...options, timeoutMs, instances, delivery },
    {
      cluster,
      service,
      numbers,
      feeder: isFed ? requestFeeder(service, numbers) : topicFeeder(cluster, numbers, options.key),
      dependencies: traffic ? [{ name: 'STORE', misdirection, traffic, proxy }] : [],
      rows: isFed ? null : rows,
      savedRows: isFed ? rows : null,
    },
  );
  let isOver = false;
  const result = runCheck(trial).finally(() => {
    isOver = true;
  });
  result.catch(() => undefined);
  await new Promise(setImmediate);
  while (!isOver) if (!(await cluster.time.next())) throw new Error('The check waits for nothing.');
  return result;
}

function timedTraffic({ time }: ModelCluster, numbers: InputNumbers, { onFault }: Options): Traffic {
  const traffic = new Traffic(numbers);
  const setFault = traffic.setFault.bind(traffic);
  let current: { fault: RequestFault; startMs: number };
  traffic.setFault = (fault) => {
    if (fault === null) onFault?.(current.fault, time.nowMs - current.startMs);
    else current = { fault, startMs: time.nowMs };
    setFault(fault);
  };
  return traffic;
}

function topicFeeder(cluster: ModelCluster, numbers: InputNumbers, key: string | undefined): Feeder {
  const endOffsets = new Map(PARTITIONS.map((partition) => [`orders-${partition}`, 0]));
  const append = (partition: number, oddValue?: string | null) => {
    const id = Buffer.from(String(numbers.take()));
    const value = oddValue === undefined ? id : null;
    cluster.append('orders', partition, { key: key ? Buffer.from(key) : id, value, rawHeaders: [['id', id]] });
    endOffsets.set(`orders-${partition}`, cluster.log('orders', partition).length);
  };
  return {
    endOffsets,
    sampleCount: 1,
    redelivers: true,
    problem: null,
    prepare: async () => undefined,
    async feed(count, oddValue) {
      for (let index = 0; index < count; index++) {
        if (oddValue !== undefined && index === count >> 1) append(0, oddValue);
        for (const partition of this.isSingle ? [0] : PARTITIONS) append(partition);
      }
    },
    newInputs: (records) => records.filter(({ topic, value, isRetried }) => topic === 'orders' && value && !isRetried),
    numberOf: ({ partition, offset }) => Number(cluster.log('orders', partition)[offset].value),
    promises:
      ({ committed }) =>
      (input) =>
        isBelow(input, committed) ? 'committed' : null,
  };
}

function requestFeeder(service: ModelService, numbers: InputNumbers): Feeder {
  const [endOffsets, offered, unread, accepted] = [new Map(), [], [], new Set()];
  return {
    endOffsets,
    sampleCount: 1,
    redelivers: false,
    problem: null,
    prepare: async () => undefined,
    async feed() {
      const number = numbers.take();
      const key = Buffer.from(String(number));
      unread.push({ topic: 'requests', partition: 0, offset: offered.length, key, value: null, rawHeaders: [] });
      endOffsets.set('requests-0', offered.push(number));
      void service.request(String(number)).then((isAccepted) => isAccepted && accepted.add(number));
    },
    newInputs: () => unread.splice(0),
    numberOf: ({ offset }) => offered[offset],
    promises({ saved }) {
      const known = new Set(accepted);
      return (input) =>
        known.has(this.numberOf(input)) ? 'accepted' : saved.has(this.numberOf(input)) ? 'saved' : null;
    },
  };
}
