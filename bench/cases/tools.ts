// Times Ottla's commands against kcat, on one Ottla broker. bench/README.md describes the method.
import { closeSync, openSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { ottlaMainPath, type RunningBroker } from '../../test/support/clusters/brokers.ts';
import { freePort, runOrThrow, temporaryFolder } from '../../test/support/processes.ts';
import { type BenchOptions, type BenchRow, type BenchSize, median } from '../harness/bench.ts';
import { createTopic, request, waitForEnd } from '../harness/log-data.ts';
import { cpuSeconds, ROUNDS, startServer } from '../harness/side-by-side.ts';
import { endedChildrenCpuSeconds } from '../harness/watch.ts';

/** The commands are lines of `sh`. A writer's target is `$TO`, and a reader prints one line for each record of `$FROM`. */
interface Job {
  readonly name: string;
  readonly ottla: string;
  readonly kcat: string;
  readonly partitions?: number;
  readonly isReader?: boolean;
  /** The highest ratio of the wall times, for the largest count. */
  readonly target: number;
}

interface Sample {
  readonly wallMs: number;
  readonly cpuMs: number;
  readonly requests: number;
}

interface Stage {
  readonly broker: RunningBroker;
  readonly metricsPort: number;
  readonly folder: string;
  readonly count: number;
}

const COUNTS: Readonly<Record<BenchSize, readonly number[]>> = {
  smoke: [10],
  quick: [10, 200_000],
  full: [10, 1_000_000],
};
const RECORD_BYTES = 200;
const KEYED = 'kcat -P -t $TO -K "|" -X partitioner=murmur2_random';
const READ = 'kcat -C -t $FROM -e -q -X fetch.wait.max.ms=10';
const COPY = { ottla: 'ottla copy $FROM $TO', kcat: `${READ} -K "|" | ${KEYED}`, target: 1 };

const JOBS: readonly Job[] = [
  { name: 'produce', ottla: 'ottla produce $TO < values', kcat: 'kcat -P -t $TO < values', target: 1 },
  {
    name: 'produce with keys',
    ottla: 'ottla produce $TO --key-separator "|" < keyed',
    kcat: `${KEYED} < keyed`,
    partitions: 6,
    target: 1,
  },
  {
    name: 'produce --json',
    ottla: 'ottla produce $TO --json < records > /dev/null',
    kcat: `jq -r '.key + "|" + (.value | tojson)' records | ${KEYED}`,
    target: 0.5,
  },
  {
    name: 'kafka-console-producer',
    ottla: 'tool kafka-console-producer --topic $TO < values',
    kcat: 'kcat -P -t $TO < values',
    target: 1,
  },
  { name: 'consume', ottla: 'ottla consume $FROM --until-end', kcat: READ, isReader: true, target: 1 },
  {
    name: 'consume --json',
    ottla: 'ottla consume $FROM --until-end --json',
    kcat: `${READ} -J`,
    isReader: true,
    target: 1,
  },
  {
    name: 'consume --group',
    ottla: 'ottla consume $FROM --until-end --group $TO',
    kcat: READ,
    isReader: true,
    target: 1.2,
  },
  {
    name: 'kafka-console-consumer',
    ottla: 'tool kafka-console-consumer --topic $FROM --from-beginning --max-messages $COUNT',
    kcat: READ,
    isReader: true,
    target: 1.2,
  },
  { name: 'copy', ...COPY, partitions: 6 },
  { name: 'copy with 500 partitions', ...COPY, partitions: 500 },
];

let topicCount = 0;

export async function benchTools({ size, only, runs = ROUNDS[size] }: BenchOptions): Promise<BenchRow[]> {
  const metricsPort = await freePort();
  const properties = { 'ottla.metrics.port': String(metricsPort), 'log.segment.delete.delay.ms': '0' };
  const broker = await startServer('ottla', properties, { isProbed: false });
  const folder = temporaryFolder('bench-tools');
  const rows: BenchRow[] = [];
  try {
    for (const count of COUNTS[size]) {
      writeInputs(folder.path, count);
      const stage = { broker, metricsPort, folder: folder.path, count };
      for (const job of JOBS.filter(({ name }) => only?.test(name) ?? true))
        rows.push(...(await compare(stage, job, runs)));
    }
  } finally {
    folder.remove();
    await broker.remove();
  }
  return rows;
}

function writeInputs(folder: string, count: number): void {
  const forms: Record<string, (key: string, value: string) => string> = {
    values: (_key, value) => value,
    keyed: (key, value) => `${key}|${value}`,
    records: (key, value) => `{"key":"${key}","value":${value}}`,
  };
  for (const [name, lineOf] of Object.entries(forms)) {
    const file = openSync(join(folder, name), 'w');
    for (let first = 0; first < count; first += 10_000) {
      const ids = Array.from({ length: Math.min(10_000, count - first) }, (_, index) => first + index);
      writeSync(file, ids.map((id) => `${lineOf(`customer-${id % 50_000}`, orderOf(id))}\n`).join(''));
    }
    closeSync(file);
  }
}

function orderOf(id: number): string {
  const items = [{ sku: `sku-${id % 997}`, quantity: 1 + (id % 5) }];
  const order = {
    id,
    status: id % 4 === 0 ? 'open' : 'paid',
    total: (id % 10_000) / 100,
    isGift: false,
    items,
    note: '',
  };
  return JSON.stringify({ ...order, note: 'n'.repeat(RECORD_BYTES - JSON.stringify(order).length) });
}

async function compare(stage: Stage, job: Job, runs: number): Promise<BenchRow[]> {
  const source = await newTopic(stage, job);
  if (job.ottla.includes('$FROM')) await shell(stage, `${KEYED} < keyed`, { TO: source });
  const [ottla, kcat]: [Sample[], Sample[]] = [[], []];
  for (let run = 0; run < runs; run++) {
    ottla.push(await sample(stage, job, job.ottla, source));
    kcat.push(await sample(stage, job, job.kcat, source));
  }
  await deleteTopic(stage, source);

  const name = `${job.name}, ${stage.count.toLocaleString('en')} records`;
  const of = (samples: readonly Sample[], figure: keyof Sample): number => median(samples.map((each) => each[figure]));
  // The CPU time has a resolution of 10 ms.
  const ratio = (figure: keyof Sample): number => of(ottla, figure) / Math.max(10, of(kcat, figure));
  const target = stage.count === COUNTS.full.at(-1) ? { target: job.target } : {};
  return [
    { name: `${name}: wall time`, value: of(ottla, 'wallMs'), unit: 'ms' },
    { name: `${name}: wall time to kcat's`, value: ratio('wallMs'), unit: 'times', ...target },
    { name: `${name}: CPU time to kcat's`, value: ratio('cpuMs'), unit: 'times' },
    { name: `${name}: requests`, value: of(ottla, 'requests'), unit: 'requests' },
    { name: `${name}: kcat's requests`, value: of(kcat, 'requests'), unit: 'requests' },
  ];
}

async function sample(stage: Stage, job: Job, line: string, source: string): Promise<Sample> {
  const target = await newTopic(stage, job);
  const cpuMs = (): number => 1000 * (cpuSeconds(stage.broker.pid) + endedChildrenCpuSeconds());
  const before = { requests: await requestCount(stage), cpuMs: cpuMs(), wallMs: performance.now() };
  const printed = await shell(stage, job.isReader ? `${line} | wc -l` : line, { FROM: source, TO: target });
  const spent = { wallMs: performance.now() - before.wallMs, cpuMs: cpuMs() - before.cpuMs };
  const requests = (await requestCount(stage)) - before.requests;

  let handled = Number(printed);
  for (let partition = 0; !job.isReader && partition < (job.partitions ?? 1); partition++)
    handled += await waitForEnd(stage.broker, target, partition);
  if (handled !== stage.count) throw new Error(`${line} handled ${handled} of ${stage.count} records.`);
  await deleteTopic(stage, target);
  return { ...spent, requests };
}

function shell({ broker, folder, count }: Stage, line: string, topics: Record<string, string>): Promise<string> {
  const script = [
    'ottla() { "$NODE" "$MAIN" "$@" --bootstrap $BROKER; }',
    'tool() { "$NODE" "$MAIN" "$@" --bootstrap-server $BROKER; }',
    'kcat() { command kcat -b $BROKER "$@"; }',
    line,
  ].join('\n');
  const variables = { NODE: process.execPath, MAIN: ottlaMainPath(), BROKER: broker.bootstrap, COUNT: String(count) };
  return runOrThrow('sh', ['-c', script], {
    cwd: folder,
    env: { ...process.env, ...variables, ...topics },
    timeoutMs: 600_000,
  });
}

async function newTopic({ broker }: Stage, { partitions = 1 }: Job): Promise<string> {
  const name = `tools-${topicCount++}`;
  await createTopic(broker, name, {}, partitions);
  await waitForEnd(broker, name, partitions - 1);
  return name;
}

async function deleteTopic({ broker }: Stage, name: string): Promise<void> {
  await request(broker, 'DeleteTopics', 5, { topicNames: [name], timeoutMs: 60_000 });
}

async function requestCount({ metricsPort }: Stage): Promise<number> {
  const text = await (await fetch(`http://127.0.0.1:${metricsPort}/metrics`)).text();
  const counts = [...text.matchAll(/^kafka_network_requestmetrics_requests_total\{.*\} (\d+)$/gm)];
  return counts.reduce((sum, [, count]) => sum + Number(count), 0);
}
