// Seeded histories against a model that stores one state per offset, and that knows nothing of snapshots or pruning.
import { expect, test } from 'vitest';
import type { ShareOperation } from '../../../../src/coordinator/share-state/commands.ts';
import type { StateBatch } from '../../../../src/coordinator/share-state/share-state.ts';
import { mergeStateBatches } from '../../../../src/coordinator/share-state/state-batches.ts';
import { SeededRandom } from '../../../fuzz/seeded-random.ts';
import { settle } from '../support.ts';
import { batch, INTERVAL_MS, keyOf, ServiceFixture } from './service-fixture.ts';

const SEEDS = 20;
const STEPS = 150;
const KEYS = [0, 1, 2].map((partition) => keyOf(partition));

/** The delivery count and the state of each offset, as one number that sorts like the pair. */
type Ranks = ReadonlyMap<number, number>;

function withBatches(ranks: Ranks, batches: readonly StateBatch[]): Ranks {
  const next = new Map(ranks);
  for (const { firstOffset, lastOffset, deliveryCount, deliveryState } of batches) {
    for (let offset = firstOffset; offset <= lastOffset; offset++) {
      next.set(offset, Math.max(next.get(offset) ?? 0, deliveryCount * 10 + deliveryState));
    }
  }
  return next;
}

function batchesOf(ranks: Ranks, startOffset: number): StateBatch[] {
  const offsets = [...ranks.keys()].filter((offset) => offset >= startOffset).sort((x, y) => x - y);
  const starts = offsets.filter((offset) => offset === startOffset || ranks.get(offset - 1) !== ranks.get(offset));
  const ends = offsets.filter((offset) => ranks.get(offset + 1) !== ranks.get(offset));
  return starts.map((start, i) => batch(start, ends[i]!, ranks.get(start)! % 10, Math.floor(ranks.get(start)! / 10)));
}

/** Some of the batches are empty, because they end before they begin. */
function randomBatches(random: SeededRandom, near: number): StateBatch[] {
  return Array.from({ length: random.nextInt(5) }, () => {
    const first = Math.max(0, near - 5 + random.nextInt(30));
    return batch(first, first - 2 + random.nextInt(12), random.pick([0, 2, 3, 4]), random.nextInt(3));
  });
}

test('merging gives each offset its highest count and state, in the fewest batches', () => {
  const random = new SeededRandom(1);
  for (let history = 0; history < 100; history++) {
    let [ranks, merged, startOffset]: [Ranks, readonly StateBatch[], number] = [new Map(), [], -1];
    for (let step = 0; step < 8; step++) {
      const added = randomBatches(random, startOffset);
      if (random.oneIn(3)) startOffset += random.nextInt(8);
      ranks = withBatches(ranks, added);
      merged = mergeStateBatches(merged, added, startOffset);
      expect(merged).toEqual(batchesOf(ranks, startOffset));
    }
  }
});

interface ModelState {
  readonly stateEpoch: number;
  readonly leaderEpoch: number;
  readonly startOffset: number;
  readonly deliveryCompleteCount: number;
  readonly ranks: Ranks;
}

type Model = ReadonlyMap<number, ModelState>;

/** Returns a valid operation and the state after it. `leaderEpoch` must be higher than all earlier ones. */
function randomStep(random: SeededRandom, model: Model, leaderEpoch: number): [ShareOperation, Model] {
  const key = random.pick(KEYS);
  const old = model.get(key.partition);
  const next = new Map(model);
  if (old === undefined || random.oneIn(25)) {
    const [stateEpoch, startOffset] = [(old?.stateEpoch ?? 0) + 1, random.nextInt(20)];
    next.set(key.partition, { stateEpoch, leaderEpoch: 0, startOffset, deliveryCompleteCount: 0, ranks: new Map() });
    return [{ kind: 'initialize', key, stateEpoch, startOffset }, next];
  }
  if (random.oneIn(20)) {
    next.delete(key.partition);
    return [{ kind: 'delete', key }, next];
  }
  const { stateEpoch } = old;
  if (random.oneIn(8)) return [{ kind: 'read', key, leaderEpoch }, next.set(key.partition, { ...old, leaderEpoch })];
  const startOffset = Math.max(0, old.startOffset - 2 + random.nextInt(6));
  const deliveryCompleteCount = random.nextInt(10);
  const stateBatches = randomBatches(random, startOffset);
  const isAhead = (startOffset - old.startOffset || deliveryCompleteCount - old.deliveryCompleteCount) > 0;
  const progress = isAhead ? { startOffset, deliveryCompleteCount } : {};
  next.set(key.partition, { ...old, ...progress, ranks: withBatches(old.ranks, stateBatches) });
  const update = { stateEpoch, leaderEpoch, startOffset, deliveryCompleteCount, stateBatches };
  return [{ kind: 'write', key, update }, next];
}

async function expectState({ service }: ServiceFixture, model: Model): Promise<void> {
  for (const key of KEYS) {
    const state = model.get(key.partition);
    const summary = await service.run({ kind: 'read-summary', key });
    if (state === undefined) {
      expect(summary).toMatchObject({ value: { stateEpoch: 0, startOffset: -1 } });
      continue;
    }
    const { ranks, ...fields } = state;
    expect(summary).toEqual({ kind: 'done', value: fields });
    // After an initialization, the epoch 0 may be fenced. A read with any other epoch than the stored one would write.
    const read = await service.run({ kind: 'read', key, leaderEpoch: state.leaderEpoch });
    if (read.kind === 'failed') expect([read.error, state.leaderEpoch]).toEqual(['FENCED_LEADER_EPOCH', 0]);
    else expect(read.value.stateBatches).toEqual(batchesOf(ranks, state.startOffset));
  }
}

test('a replay gives the committed state, despite pruning, failed appends and truncation', async () => {
  let prunedRecords = 0;
  for (let seed = 1; seed <= SEEDS; seed++) {
    const random = new SeededRandom(seed);
    const f = await new ServiceFixture(random.nextInt(6)).load();
    f.log.commitsAtOnce = false;
    let written: Model = new Map();
    let committed = written;
    for (let step = 0; step < STEPS; step++) {
      const action = random.nextInt(20);
      if (action < 11) {
        const [operation, next] = randomStep(random, written, step + 1);
        f.log.failWith = random.oneIn(8) ? 'NOT_ENOUGH_REPLICAS' : null;
        void f.service.run(operation);
        await settle();
        if (f.log.failWith === null) written = next;
        f.log.failWith = null;
      } else if (action < 15) await f.time.pass(random.nextInt(2 * INTERVAL_MS));
      else if (action < 19) {
        f.log.commit();
        committed = written;
        await settle();
      } else {
        f.resign();
        if (random.oneIn(2)) f.log.truncate();
        else committed = written;
        written = committed;
        f.log.commit();
        await f.load();
        await expectState(f, committed).catch((cause: unknown) => {
          throw new Error(`seed ${seed}, step ${step}`, { cause });
        });
      }
    }
    prunedRecords += f.log.logStartOffset;
    f.service.close();
  }
  expect(prunedRecords).toBeGreaterThan((SEEDS * STEPS) / 4);
});
