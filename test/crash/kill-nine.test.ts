// Idempotent producers write continuously with acks=all while the broker is killed with kill -9 and restarted. One topic keeps everything,
// and the other is constantly rolled and compacted. Afterwards every acknowledged record must be stored once at its acknowledged offset, in
// each producer's order. The compacted topic must hold the last record of each key, and no record that was not produced. KILL_ROUNDS sets
// the number of rounds, and a shard runs fifty.
//
// The producers use franz-go, which keeps its sequence numbers across broker restarts. A record whose acknowledgement was lost is therefore
// resent, and only the broker's producer state prevents a duplicate.

import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, describe, expect, test } from 'vitest';
import { SeededRandom } from '../fuzz/seeded-random.ts';
import { type RunningBroker, selfTest, startTested } from '../support/clusters/brokers.ts';
import { type RunningProcess, runOrThrow, startProcess } from '../support/processes.ts';
import { prepareGo, suiteTitle, toolsOf } from '../support/toolchain.ts';

const random = new SeededRandom(1);

const toolchain = await prepareGo();
const rounds = Number(process.env['KILL_ROUNDS'] ?? (selfTest ? 3 : 20));
const producers = 4;
const partitions = 3;
const compacted = { producers: 2, partitions: 2, keys: 10 };

interface Acknowledged {
  readonly producer: number;
  readonly number: number;
  readonly partition: number;
  readonly offset: number;
}

/** The producers' load and what has been acknowledged to them so far. */
class Load {
  readonly acknowledged: Acknowledged[] = [];
  readonly process: RunningProcess;

  constructor(program: string, args: readonly string[]) {
    this.process = startProcess(program, ['load', ...args], {
      stdin: true,
      onStdoutLine: (line) => {
        const [producer = -1, number = -1, partition = -1, offset = -1] = line.split(' ').map(Number);
        this.acknowledged.push({ producer, number, partition, offset });
      },
    });
  }

  /** Waits for `count` more acknowledgements, which shows that the producers have recovered. */
  async advance(count: number): Promise<void> {
    const target = this.acknowledged.length + count;
    let ended = false;
    void this.process.exited.then(() => {
      ended = true;
    });
    while (this.acknowledged.length < target) {
      if (ended) throw new Error(`the producers gave up:\n${this.process.output().slice(-2000)}`);
      await sleep(5);
    }
  }

  /** Lets the producers finish what is in flight. */
  async finish(): Promise<void> {
    this.process.child.stdin?.end();
    expect(await this.process.exited, this.process.output().slice(-2000)).toBe(0);
  }
}

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('kill -9', toolchain), () => {
  let broker: RunningBroker | null = null;
  const loads: Load[] = [];

  afterEach(async () => {
    for (const load of loads.splice(0)) await load.process.stop('SIGKILL');
    await broker?.remove();
  });

  test(
    `every acknowledged record survives ${rounds} kills, once and in order`,
    async () => {
      const { program } = toolsOf(toolchain);
      broker = await startTested({ properties: { 'log.cleaner.backoff.ms': '100' } });
      const { bootstrap } = broker;
      await runOrThrow(program, ['create', bootstrap, 'killed', String(partitions)]);
      await runOrThrow(program, [
        ...['create', bootstrap, 'compacted', String(compacted.partitions), 'cleanup.policy=compact', 'segment.ms=300'],
        // Segments are so small that compaction empties many of them.
        ...['internal.segment.bytes=5000', 'min.cleanable.dirty.ratio=0.01', 'file.delete.delay.ms=200'],
      ]);
      const load = new Load(program, [bootstrap, 'killed', String(producers), String(partitions)]);
      const { producers: writers, partitions: parts, keys } = compacted;
      const keyed = new Load(program, [bootstrap, 'compacted', String(writers), String(parts), String(keys)]);
      loads.push(load, keyed);
      for (let round = 0; round < rounds; round++) {
        await Promise.all([load.advance(200), keyed.advance(200)]);
        // Vary the moment of the kill.
        await sleep(random.nextInt(600));
        await broker.kill();
        const known = [...keyed.acknowledged];
        await broker.restart();
        const ends = await endOffsets(program, broker.bootstrap, 'compacted');
        const lost = known.filter(({ partition, offset }) => offset >= ends[`compacted-${partition}`]!);
        expect(lost.slice(0, 5), `round ${round}: the compacted log ends before ${lost.length} records`).toEqual([]);
      }
      await Promise.all([load.advance(200), keyed.advance(200)]);
      await Promise.all([load.finish(), keyed.finish()]);

      const end = await endOffsets(program, broker.bootstrap, 'killed');
      const count = Array.from({ length: partitions }, (_, partition) => end[`killed-${partition}`] ?? 0);
      const total = count.reduce((sum, each) => sum + each, 0);
      const output = await runOrThrow(program, ['consume', broker.bootstrap, 'killed', String(total)]);
      verify(load.acknowledged, JSON.parse(output) as StoredRecord[]);

      const drained = await runOrThrow(program, ['drain', broker.bootstrap, 'compacted']);
      verifyCompacted(keyed.acknowledged, JSON.parse(drained) as StoredRecord[]);
      process.stdout.write(
        `${rounds} kills: ${load.acknowledged.length} records acknowledged and all there; of ${keyed.acknowledged.length} in the ` +
          `compacted topic ${(JSON.parse(drained) as StoredRecord[]).length} are left, the last one of each key among them\n`,
      );
    },
    60_000 + rounds * (selfTest ? 40_000 : 20_000),
  );
});

/** The result is keyed by `topic-partition`. */
async function endOffsets(program: string, bootstrap: string, topic: string): Promise<Record<string, number>> {
  const listing = await runOrThrow(program, ['list', bootstrap, topic]);
  return (JSON.parse(listing) as { end: Record<string, number> }).end;
}

interface StoredRecord {
  readonly partition: number;
  readonly offset: number;
  readonly key: string;
  readonly value: string;
}

function verifyCompacted(acknowledged: readonly Acknowledged[], stored: readonly StoredRecord[]): void {
  const written = new Map(
    acknowledged.map(({ producer, number, partition, offset }) => [`${partition}-${offset}`, `${producer}:${number}`]),
  );
  const unknown = stored.filter(({ partition, offset, value }) => written.get(`${partition}-${offset}`) !== value);
  expect(unknown.slice(0, 5), `${unknown.length} records are not what was written there`).toEqual([]);
  expect(new Set(stored.map(({ partition, offset }) => `${partition}-${offset}`)).size).toBe(stored.length);
  expect(stored.length, 'it was compacted').toBeLessThan(acknowledged.length);

  const lastWritten = new Map<string, number>();
  for (const { producer, number } of acknowledged) {
    const key = `${producer}:${number % compacted.keys}`;
    lastWritten.set(key, Math.max(lastWritten.get(key) ?? -1, number));
  }
  const lastStored = new Map<string, number>();
  for (const { key, value } of [...stored].sort((a, b) => a.offset - b.offset)) {
    lastStored.set(key, Number(value.split(':')[1]));
  }
  expect([...lastStored].sort()).toEqual([...lastWritten].sort());
}

function verify(acknowledged: readonly Acknowledged[], stored: readonly StoredRecord[]): void {
  const values = new Map(stored.map((record) => [`${record.partition}-${record.offset}`, record.value]));
  expect(values.size, 'no offset twice').toBe(stored.length);
  expect(new Set(values.values()).size, 'no record twice').toBe(stored.length);

  const lost = acknowledged.filter(
    ({ producer, number, partition, offset }) => values.get(`${partition}-${offset}`) !== `${producer}:${number}`,
  );
  expect(
    lost.slice(0, 5),
    `${lost.length} of ${acknowledged.length} acknowledged records are not at their offsets`,
  ).toEqual([]);
  // The producers exited cleanly, so every record was acknowledged.
  expect(stored.length).toBe(acknowledged.length);

  for (let partition = 0; partition < partitions; partition++) {
    const records = stored.filter((record) => record.partition === partition).sort((a, b) => a.offset - b.offset);
    expect(
      records.map((record) => record.offset),
      'no gap',
    ).toEqual(records.map((_, index) => index));
    const next = new Map<string, number>();
    for (const { value } of records) {
      const [producer = '', number = ''] = value.split(':');
      expect(Number(number), `order of producer ${producer}`).toBe(next.get(producer) ?? 0);
      next.set(producer, Number(number) + 1);
    }
  }
}
