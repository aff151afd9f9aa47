// Times `reset` and `Broker.start({ from })` in this process, as a test suite calls them. A figure is the median of all
// rounds after the first, which is reported separately. Every round checks its result outside the timed part.
import type { Broker as OneBroker, Snapshot, Testkit } from '../../src/index.ts';
import { type BenchOptions, type BenchRow, median } from '../harness/bench.ts';
import { noteRaw } from '../harness/raw.ts';

const TOPIC_COUNT = 20;
const VALUE_BYTES = 100;
/** The records of one `produce` call, which become one batch. */
const BATCH_RECORDS = 100;
const RESET_TARGET_MS = 20;
const ROUNDS = { smoke: 2, quick: 6, full: 12 } as const;
/** The rounds with twenty times the records or three brokers take longer, and have no target. */
const SLOW_ROUNDS = { smoke: 2, quick: 2, full: 4 } as const;

type Library = typeof import('../../src/index.ts');

interface Load {
  readonly brokers: number;
  readonly recordsPerTopic: number;
  readonly rounds: number;
  readonly hasTarget: boolean;
}

const names = Array.from({ length: TOPIC_COUNT }, (_, index) => `topic-${index}`);
const EMPTY_BROKER = { port: 0, ephemeral: true } as const;

export async function benchTestkit({ size }: BenchOptions): Promise<BenchRow[]> {
  // Import the bundled entry point that users get, instead of the separately compiled modules.
  const library = (await import(new URL('../../bundle/index.js', import.meta.url).href)) as Library;
  const usual = { brokers: 1, recordsPerTopic: 500, rounds: ROUNDS[size], hasTarget: true };
  const slow = { ...usual, rounds: SLOW_ROUNDS[size], hasTarget: false };
  const large = { ...slow, recordsPerTopic: size === 'smoke' ? 1000 : 10_000 };
  return [
    ...(await benchReset(library, usual)),
    ...(await benchReset(library, large)),
    ...(await benchReset(library, { ...slow, brokers: 3 })),
    ...(await benchFrom(library, usual)),
    ...(await benchFrom(library, large)),
  ];
}

async function benchReset({ Broker }: Library, load: Load): Promise<BenchRow[]> {
  const { brokers, recordsPerTopic, rounds } = load;
  const topics = names.map((name) => ({ name, partitions: 1, replicas: brokers }));
  const kafka = await (brokers === 1
    ? Broker.start({ ...EMPTY_BROKER, topics })
    : Broker.start({ ...EMPTY_BROKER, topics, brokers }));
  try {
    await fill(kafka, recordsPerTopic);
    const snapshot = await kafka.snapshot();
    const emptying: number[] = [];
    for (let round = 0; round < rounds; round++) {
      emptying.push(await timed(() => kafka.reset()));
      await expectRecords(kafka, 0);
      // Producing the larger loads again in every round would take most of the benchmark's time.
      await (load.hasTarget ? fill(kafka, recordsPerTopic) : kafka.reset(snapshot));
    }
    const restoring: number[] = [];
    for (let round = 0; round < rounds; round++) {
      // Every topic differs from the snapshot, so that none can be skipped.
      await fill(kafka, 1);
      restoring.push(await timed(() => kafka.reset(snapshot)));
      await expectRecords(kafka, recordsPerTopic);
    }
    const target = load.hasTarget ? { target: RESET_TARGET_MS } : {};
    return [
      ...rowsOf(`${labelOf(load)}: reset to empty`, emptying, target),
      ...rowsOf(`${labelOf(load)}: reset to a snapshot`, restoring, target),
    ];
  } finally {
    await kafka.stop();
  }
}

/**
 * The fresh broker has the same topics, but no records. An ephemeral broker keeps its logs in memory, so the copy is
 * from memory to newly allocated memory. The two starts swap places in every round.
 */
async function benchFrom({ Broker }: Library, load: Load): Promise<BenchRow[]> {
  const topics = names.map((name) => ({ name, partitions: 1 }));
  const source = await Broker.start({ ...EMPTY_BROKER, topics });
  let snapshot: Snapshot;
  try {
    await fill(source, load.recordsPerTopic);
    snapshot = await source.snapshot();
  } finally {
    await source.stop();
  }
  const bytes = Buffer.alloc(snapshot.bytes, 1);
  const [fresh, copies, from]: [number[], number[], number[]] = [[], [], []];
  const steps = [
    async () => {
      fresh.push(await timedStart(() => Broker.start({ ...EMPTY_BROKER, topics }), 0));
      copies.push(await timed(() => Buffer.from(bytes)));
    },
    async () => {
      from.push(await timedStart(() => Broker.start({ ...EMPTY_BROKER, from: snapshot }), load.recordsPerTopic));
    },
  ];
  for (let round = 0; round < load.rounds; round++) {
    for (const step of steps.reverse()) await step();
  }
  const label = labelOf(load);
  return [
    rowsOf(`${label}: fresh start`, fresh)[0],
    rowsOf(`${label}: copy of ${(snapshot.bytes / 1e6).toFixed(1)} MB`, copies)[0],
    ...rowsOf(`${label}: start from a snapshot`, from),
    {
      name: `${label}: start from a snapshot, relative to fresh start plus copy`,
      value: warmMedian(from) / (warmMedian(fresh) + warmMedian(copies)),
      unit: '×',
      ...(load.hasTarget ? { target: 1 } : {}),
    },
  ];
}

async function fill(kafka: Testkit, recordsPerTopic: number): Promise<void> {
  const value = Buffer.alloc(VALUE_BYTES, 'x');
  for (let done = 0; done < recordsPerTopic; done += BATCH_RECORDS) {
    const length = Math.min(BATCH_RECORDS, recordsPerTopic - done);
    const records = Array.from({ length }, (_, index) => ({ key: String(done + index), value }));
    await Promise.all(names.map((name) => kafka.produce(name, records)));
  }
}

async function expectRecords(kafka: Testkit, recordsPerTopic: number): Promise<void> {
  for (const name of names) {
    const { startOffset, endOffset } = (await kafka.topic(name)).partitions[0]!;
    const count = endOffset! - startOffset!;
    if (count !== recordsPerTopic) throw new Error(`${name} has ${count} records instead of ${recordsPerTopic}.`);
  }
}

async function timed(action: () => unknown): Promise<number> {
  const startMs = performance.now();
  await action();
  return performance.now() - startMs;
}

async function timedStart(start: () => Promise<OneBroker>, recordsPerTopic: number): Promise<number> {
  const startMs = performance.now();
  const broker = await start();
  const elapsedMs = performance.now() - startMs;
  try {
    await expectRecords(broker, recordsPerTopic);
  } finally {
    await broker.stop();
  }
  return elapsedMs;
}

function labelOf({ brokers, recordsPerTopic }: Load): string {
  const records = (TOPIC_COUNT * recordsPerTopic).toLocaleString('en-US');
  return `${records} records${brokers === 1 ? '' : `, ${brokers} brokers`}`;
}

function warmMedian(timesMs: readonly number[]): number {
  return median(timesMs.slice(1));
}

function rowsOf(name: string, timesMs: readonly number[], target: { target?: number } = {}): [BenchRow, BenchRow] {
  noteRaw(`${name}: ${timesMs.map((ms) => ms.toFixed(2)).join(' ')} ms`);
  return [
    { name, value: warmMedian(timesMs), unit: 'ms', ...target },
    { name: `${name}, first round`, value: timesMs[0]!, unit: 'ms' },
  ];
}
