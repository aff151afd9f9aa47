// Times Ottla's commands and packages against other clients, on one Ottla broker. bench/README.md describes the method.
import { join } from 'node:path';
import { ottlaMainPath, type RunningBroker } from '../../test/support/clusters/brokers.ts';
import { freePort, repositoryPath, runOrThrow, temporaryFolder } from '../../test/support/processes.ts';
import { type BenchOptions, type BenchRow, median } from '../harness/bench.ts';
import { createTopic, request, waitForEnd } from '../harness/log-data.ts';
import { cpuSeconds, ROUNDS, startServer } from '../harness/side-by-side.ts';
import { endedChildrenCpuSeconds } from '../harness/watch.ts';
import { writeInputs } from '../tools/inputs.ts';
import { COMPARISONS, type Comparison, type Job, KEYED } from '../tools/jobs.ts';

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
  readonly comparison: Comparison;
  /** The environment variables that the comparison's lines need. */
  readonly variables: Readonly<Record<string, string>>;
}

let topicCount = 0;

export async function benchTools({ size, only, runs = ROUNDS[size] }: BenchOptions): Promise<BenchRow[]> {
  const metricsPort = await freePort();
  const properties = {
    'ottla.http.enable': 'true',
    'ottla.metrics.port': String(metricsPort),
    'log.segment.delete.delay.ms': '0',
  };
  const broker = await startServer('ottla', properties, { isProbed: false });
  const folder = temporaryFolder('bench-tools');
  const rows: BenchRow[] = [];
  try {
    for (const comparison of COMPARISONS) {
      const jobs = comparison.jobs.filter(({ name }) => only?.test(name) ?? true);
      if (jobs.length === 0) continue;
      const variables = (await comparison.prepare?.()) ?? {};
      for (const count of comparison.counts[size]) {
        writeInputs(folder.path, count);
        const stage = { broker, metricsPort, folder: folder.path, count, comparison, variables };
        for (const job of jobs) rows.push(...(await compare(stage, job, runs)));
      }
    }
  } finally {
    folder.remove();
    await broker.remove();
  }
  return rows;
}

async function compare(stage: Stage, job: Job, runs: number): Promise<BenchRow[]> {
  const source = await newTopic(stage, job);
  const fill = job.schema === undefined ? `${KEYED} < keyed` : 'ottla produce $TO < values';
  if (job.ottla.includes('$FROM')) await shell(stage, fill, { TO: source });
  const [ottla, other]: [Sample[], Sample[]] = [[], []];
  for (let run = 0; run < runs; run++) {
    ottla.push(await sample(stage, job, job.ottla, source));
    other.push(await sample(stage, job, job.other, source));
  }
  await deleteTopic(stage, source);

  const name = `${job.name}, ${stage.count.toLocaleString('en')} records`;
  const of = (samples: readonly Sample[], figure: keyof Sample): number => median(samples.map((each) => each[figure]));
  // The CPU time has a resolution of 10 ms.
  const ratio = (figure: keyof Sample): number => of(ottla, figure) / Math.max(10, of(other, figure));
  const { client, counts, judgedBy } = stage.comparison;
  const target = (figure: keyof Sample): Pick<BenchRow, 'target'> =>
    figure === judgedBy && stage.count === counts.full.at(-1) ? { target: job.target } : {};
  return [
    { name: `${name}: wall time`, value: of(ottla, 'wallMs'), unit: 'ms' },
    { name: `${name}: wall time to ${client}'s`, value: ratio('wallMs'), unit: 'times', ...target('wallMs') },
    { name: `${name}: CPU time to ${client}'s`, value: ratio('cpuMs'), unit: 'times', ...target('cpuMs') },
    { name: `${name}: requests`, value: of(ottla, 'requests'), unit: 'requests' },
    { name: `${name}: ${client}'s requests`, value: of(other, 'requests'), unit: 'requests' },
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

function shell(stage: Stage, line: string, topics: Record<string, string>): Promise<string> {
  const { broker, folder, count } = stage;
  const script = [
    'ottla() { "$NODE" "$MAIN" "$@" --bootstrap $BROKER; }',
    'tool() { "$NODE" "$MAIN" "$@" --bootstrap-server $BROKER; }',
    'kcat() { command kcat -b $BROKER "$@"; }',
    line,
  ].join('\n');
  const variables = {
    NODE: process.execPath,
    MAIN: ottlaMainPath(),
    BROKER: broker.bootstrap,
    COUNT: String(count),
    PROGRAMS: join(repositoryPath, 'bench', 'tools'),
  };
  return runOrThrow('sh', ['-c', script], {
    cwd: folder,
    env: { ...process.env, ...variables, ...stage.variables, ...topics },
    timeoutMs: 600_000,
  });
}

async function newTopic({ broker }: Stage, { partitions = 1, schema }: Job): Promise<string> {
  const name = `tools-${topicCount++}`;
  await createTopic(broker, name, {}, partitions);
  await waitForEnd(broker, name, partitions - 1);
  if (schema === undefined) return name;

  const response = await fetch(`http://${broker.bootstrap}/subjects/${name}-value/versions`, {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(schema),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`The schema was not registered: ${text}`);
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
