// kafka-share-consumer-perf-test against both servers, with one consumer and with eight.
import { PlainClient } from '../../test/support/clients/plain-client.ts';
import type { BenchOptions, BenchRow, BenchSize } from '../harness/bench.ts';
import { runWarm } from '../harness/java-clients.ts';
import { cpuSecondsOf, rowOf, SERVER_KINDS, withContenders } from '../harness/side-by-side.ts';
import type { Contender } from './floor.ts';
import { produceRecords } from './produce.ts';

const TOPIC = 'queue';
const workload = { recordBytes: 200, acks: 'all', batchBytes: 16_384, compression: 'none' } as const;
const RECORDS: Readonly<Record<BenchSize, number>> = { smoke: 5000, quick: 500_000, full: 2_000_000 };
const WARM_UP_RUNS: Readonly<Record<BenchSize, number>> = { smoke: 0, quick: 1, full: 2 };
const RUNS: Readonly<Record<BenchSize, number>> = { smoke: 1, quick: 3, full: 5 };
/** The tool's time includes joining the group, which would otherwise take a heartbeat interval of five seconds. */
const properties = {
  'num.partitions': '4',
  'group.share.min.heartbeat.interval.ms': '200',
  'group.share.heartbeat.interval.ms': '200',
  'group.share.assignment.interval.ms': '0',
};

/** Reads the topic from its start with a new share group, and returns the records per second. */
async function consumeShared(bootstrap: string, group: string, consumers: number, records: number): Promise<number> {
  const client = await PlainClient.open(bootstrap);
  await client.setConfigs('group', group, { 'share.auto.offset.reset': 'earliest' }).finally(() => client.close());
  const output = await runWarm('org.apache.kafka.tools.ShareConsumerPerformance', [
    ...['--bootstrap-server', bootstrap, '--topic', TOPIC, '--group', group, '--threads', String(consumers)],
    ...['--num-records', String(records), '--timeout', '60000', '--hide-header'],
  ]);
  const columns = output.trimEnd().split('\n').at(-1)?.split(', ') ?? [];
  const [rate, consumed] = [Number(columns[4]), Number(columns[5])];
  if (!(consumed >= records && rate > 0)) throw new Error(`not all records were consumed: ${output}`);
  return rate;
}

export function benchShare({ size }: BenchOptions): Promise<BenchRow[]> {
  const records = RECORDS[size];
  let groupCount = 0;
  return withContenders(properties, async (inTurn) => {
    const fill = async ({ bootstrap }: Contender) => ({
      filling: await produceRecords(bootstrap, TOPIC, workload, { records, run: runWarm }),
    });
    await inTurn(1, fill, SERVER_KINDS);
    const rows: BenchRow[] = [];
    for (const consumers of [1, 8]) {
      const measure = async ({ pid, bootstrap }: Contender) => {
        const consume = () => consumeShared(bootstrap, `workers-${++groupCount}`, consumers, records);
        const { result, seconds } = await cpuSecondsOf(pid, consume);
        return { rate: result, cpu: (seconds * 1e9) / (records * workload.recordBytes) };
      };
      await inTurn(WARM_UP_RUNS[size], measure, SERVER_KINDS);
      const samples = await inTurn(RUNS[size], measure, SERVER_KINDS);
      const name = consumers === 1 ? '1 share consumer' : `${consumers} share consumers`;
      rows.push(
        rowOf(samples, 'rate', { name, unit: 'records/s', targetAtLeast: 1 }),
        rowOf(samples, 'cpu', { name: `${name}: broker CPU`, unit: 's/GB' }),
      );
    }
    return rows;
  });
}
