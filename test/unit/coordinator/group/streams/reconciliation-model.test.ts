// Members join, leave, die and lose responses at random, while the coordinator restarts from a compacted log. The invariants are
// checked against the tasks that the simulated clients really run.
import { expect, test } from 'vitest';
import { type GroupRecord, groupRecordCodec } from '../../../../../src/coordinator/group/group-records.ts';
import type { StreamsGroup } from '../../../../../src/coordinator/group/streams/streams-group.ts';
import { NO_TASKS, type Tasks, taskLists, tasksFromLists } from '../../../../../src/coordinator/group/streams/tasks.ts';
import { seededRandom } from '../../../../support/disks/logs.ts';
import { StreamsFixture, World } from './streams-fixture.ts';

const SEEDS = 25;
const STEPS = 250;
const CLIENTS = 6;
const PROCESSES = 3;

interface Client {
  readonly processId: string;
  readonly instanceId: string | null;
  memberId: string;
  /** 0 if the client has to join. */
  epoch: number;
  running: Tasks;
  /** The last assignment that the client received. */
  wanted: Tasks;
  /** Whether the client has lost a response since its last one. Only then may it be fenced. */
  isBehind: boolean;
}

/** Keeps the last record of each key in a prefix of the log. Tombstones in that prefix may have expired too. */
function compacted(log: readonly GroupRecord[], end: number, keepsTombstones: boolean): GroupRecord[] {
  const keys = log.slice(0, end).map((record) => groupRecordCodec.encode(record).key.toString('latin1'));
  const last = new Map(keys.map((key, at) => [key, at]));
  return log.filter((record, at) => at >= end || (last.get(keys[at]!) === at && (keepsTombstones || record.value)));
}

function stateOf(group: StreamsGroup) {
  const members = new Map(
    [...group.members()].map((member) => [member.memberId, [member, group.target(member.memberId)]]),
  );
  return [group.metadata(), group.epochs(), group.topology(), members];
}

class Run {
  readonly #below: (bound: number) => number;
  readonly #world: World;
  readonly #clients: Client[];
  #f: StreamsFixture;
  #partitionCount = 4;
  #lastId = 0;

  constructor(seed: number) {
    const random = seededRandom(seed);
    this.#below = (bound) => random.nextInt(bound);
    this.#world = new World(this.#partitionCount, { numStandbyReplicas: 1, assignmentIntervalMs: 30 * (seed % 2) });
    this.#f = new StreamsFixture(this.#world);
    this.#clients = Array.from({ length: CLIENTS }, (_, i) => ({
      ...{ processId: `p${i % PROCESSES}`, instanceId: i % 2 === 0 ? `i${i}` : null, memberId: `m${++this.#lastId}` },
      ...{ epoch: 0, running: NO_TASKS, wanted: NO_TASKS, isBehind: false },
    }));
    this.#beat(this.#clients[0]!, false);
  }

  step(): void {
    const client = this.#clients[this.#below(CLIENTS)]!;
    const roll = this.#below(100);
    this.#f.nowMs += 10;
    if (roll < 55) this.#beat(client, roll < 5);
    else if (roll < 85) client.running = client.wanted;
    else if (roll < 92) this.#stop(client, roll % 2 === 0);
    else if (roll < 94) this.#world.settings = { ...this.#world.settings, numStandbyReplicas: this.#below(3) };
    else if (roll < 95) this.#world.setTopics({ t: ++this.#partitionCount, log: this.#partitionCount });
    else if (roll < 97) this.#restart();
    this.#check();
  }

  /** Without further faults, every task ends up with one active member and the wanted number of standbys. */
  settle(): void {
    for (let round = 0; round < 10; round++) {
      this.#f.nowMs += 5000;
      for (const client of this.#clients) {
        this.#beat(client, false);
        client.running = client.wanted;
        this.#check();
      }
    }
    expect(this.#f.group.state()).toBe('Stable');
    const roles = this.#clients.flatMap(({ running }) => [...running.values()]);
    expect(roles.filter((role) => role === 'active')).toHaveLength(this.#partitionCount);
    expect(roles).toHaveLength(this.#partitionCount * (1 + this.#world.settings.numStandbyReplicas));
  }

  #beat(client: Client, losesResponse: boolean): void {
    const { memberId, instanceId, processId } = client;
    // A client acknowledges an assignment only after it has applied it.
    const report = client.running === client.wanted ? taskLists(client.running) : {};
    const response =
      client.epoch === 0
        ? this.#f.joins(memberId, { instanceId, processId })
        : this.#f.beat(memberId, client.epoch, { instanceId, ...report });
    if (response.error !== 'NONE') {
      expect([response.error, client.isBehind]).toEqual(['FENCED_MEMBER_EPOCH', true]);
      Object.assign(client, { epoch: 0, running: NO_TASKS, wanted: NO_TASKS });
    } else if (losesResponse) client.isBehind = true;
    else {
      client.epoch = response.memberEpoch;
      if (response.tasks !== null) client.wanted = tasksFromLists(response.tasks);
      client.isBehind = false;
    }
  }

  #stop(client: Client, isClean: boolean): void {
    const { memberId, instanceId } = client;
    if (this.#f.group.member(memberId) === undefined) return;
    if (isClean) expect(this.#f.beat(memberId, instanceId === null ? -1 : -2, { instanceId }).error).toBe('NONE');
    else this.#f.fire(`streams session 1 g ${memberId}`);
    Object.assign(client, { memberId: `m${++this.#lastId}`, epoch: 0, running: NO_TASKS, wanted: NO_TASKS });
  }

  #restart(): void {
    const log = this.#f.logged.map(({ record }) => record);
    const again = this.#f.restarted(compacted(log, this.#below(log.length + 1), this.#below(2) === 0));
    expect(stateOf(again.group)).toEqual(stateOf(this.#f.group));
    this.#f = again;
  }

  #check(): void {
    const claims = this.#clients.flatMap(({ running, processId }) =>
      [...running].flatMap(([task, role]) => [`${task} in ${processId}`, ...(role === 'active' ? [task] : [])]),
    );
    if (new Set(claims).size < claims.length) throw new Error(`a task runs twice: ${claims.sort()}`);
  }
}

test.each(Array.from({ length: SEEDS }, (_, i) => i + 1))('seed %i', (seed) => {
  const run = new Run(seed);
  for (let step = 0; step < STEPS; step++) run.step();
  run.settle();
});
