// A broker with one group, on virtual time. The directed experiments are those of real chaos.
import type { CheckedCluster } from '../../../src/toolkit/check/cluster.ts';
import { Experiments } from '../../../src/toolkit/control-api/chaos/experiments.ts';
import { Life, VirtualTime } from '../../simulation/virtual-time.ts';

export const GROUP = 'billing';
export const PARTITIONS = [0, 1];
const RETRY_MS = 100;

function hits(fault): boolean {
  if (fault.skip-- > 0 || fault.hits === fault.times) return false;
  fault.hits++;
  return true;
}

export class ModelProcess extends Life {
  readonly #time: VirtualTime;
  readonly connectedTime: number;
  memberId: string | null = null;
  instanceId: string | null = null;

  constructor(time: VirtualTime) {
    super();
    this.#time = time;
    this.connectedTime = time.clock.nowMs();
  }

  /** It never resolves if the process ends meanwhile. */
  sleep(ms: number): Promise<void> {
    return this.#time.wait(this, ms, '');
  }
}

export class ModelCluster implements CheckedCluster {
  readonly time = new VirtualTime();
  brokerCount = 1;
  /** What `advice` reports. */
  readonly advice = [];
  readonly session;
  /** By the partition's name. */
  readonly committed = new Map<string, number>();
  readonly members = new Set<ModelProcess>();
  /** What `explain` reports. */
  readonly findings = [];
  readonly inputTopics = ['orders'];
  /** The topics that the group reads besides its input. */
  readonly ownTopics: string[] = [];
  readonly #life = new Life();
  readonly #latencyMs: number;
  readonly #logs = new Map();
  readonly #faults = new Map();
  readonly #events = [];
  #chaos = new Experiments({ names: [], isChosen: true });
  #isChaosOn = false;
  #moment = null;
  #ids = 0;

  /** Each read of the groups takes `latencyMs`, as on a busy machine. */
  constructor(latencyMs: number) {
    this.#latencyMs = latencyMs;
    const timer = this.time.timer(this.#life, '');
    this.session = { clock: this.time.clock, timer, signal: new AbortController().signal };
  }

  log(topic: string, partition: number) {
    if (!this.#logs.has(topic)) this.#logs.set(topic, [[], []]);
    return this.#logs.get(topic)[partition];
  }

  append(topic: string, partition: number, record): void {
    const log = this.log(topic, partition);
    log.push({ ...record, topic, partition, offset: log.length, timestamp: this.time.nowMs });
  }

  join(process: ModelProcess): void {
    process.memberId = `member-${this.#ids++}`;
    this.members.add(process);
  }

  remove(process: ModelProcess, kind: 'member-left' | 'member-timed-out'): void {
    if (!this.members.delete(process)) return;
    const details = { member: process.memberId, cause: 'chaos' };
    this.#events.push({ kind, group: GROUP, time: this.session.clock.nowMs(), details });
  }

  /** Returns the error, or null. A record with `isOnce` is stored only once, as if by a transaction. */
  async produce(process: ModelProcess, topic: string, partition: number, record): Promise<string | null> {
    const fault = [...this.#faults.values()].find((each) => each.topic === topic && hits(each));
    if (fault?.error) return fault.error;
    await process.sleep(fault?.delayMs ?? 1);
    if (fault?.hold) await this.#hold(process, fault);
    if (fault?.disconnect) return 'NETWORK_EXCEPTION';
    return this.#handle(process, { api: 'Produce', topics: [topic] }, () => {
      const isStored = record.isOnce && this.log(topic, partition).some(({ value }) => value.equals(record.value));
      if (!isStored) this.append(topic, partition, record);
    });
  }

  async commit(process: ModelProcess, { topic, partition }, offset: number): Promise<string | null> {
    if (!this.members.has(process)) return 'UNKNOWN_MEMBER_ID';
    const [{ memberId }, name] = [process, `${topic}-${partition}`];
    const sighting = { api: 'OffsetCommit', group: GROUP, memberId, offsets: [[name, offset]] };
    const error = await this.#handle(process, sighting, () => this.committed.set(name, offset));
    const fault = [...this.#faults.values()].find(({ api }) => api === 'OffsetCommit');
    if (fault !== undefined) await this.#hold(process, fault);
    return error;
  }

  async #hold(process: ModelProcess, fault): Promise<void> {
    fault.held++;
    while (fault.held > 0 && this.#faults.has(fault.id)) await process.sleep(RETRY_MS);
  }

  async #handle(process: ModelProcess, request, apply: () => void): Promise<string | null> {
    const sighting = { ...request, clientId: 'kafkajs', nodeId: 1 };
    for (; ; await process.sleep(RETRY_MS)) {
      const [chaos, { nowMs }] = [this.#chaos, this.time];
      if (this.#moment !== null) continue;
      chaos.workload.saw(sighting);
      const effect = this.#isChaosOn ? (chaos.duringHold(sighting, nowMs, true) ?? chaos.aim(sighting)) : null;
      if (effect === 'withhold') continue;
      const kind = effect === 'pass' ? undefined : effect?.kind;
      if (kind === 'crash') {
        chaos.hold?.end(nowMs);
        this.#moment = { number: 1 };
        continue;
      }
      if (kind === undefined || kind === 'lost-response') {
        apply();
        chaos.workload.applied(sighting, nowMs);
      }
      if (kind === undefined) return null;
      chaos.credit({ kind, description: `Chaos caused a ${kind}.` }, sighting);
      if (kind === 'expire-member') this.remove(process, 'member-timed-out');
      return 'NOT_LEADER_OR_FOLLOWER';
    }
  }

  #report() {
    const chaos = this.#chaos;
    const experiments = chaos.report(this.time.nowMs, !this.#isChaosOn);
    return { experiments, commitIntervalMs: chaos.commitIntervalMs, startTime: 0 };
  }

  readonly #operations = {
    listTopics: () => [...this.#logs.keys()].map((name) => ({ name, replicas: 1 })),
    createTopic: ({ name }) => this.log(name, 0),
    listClients: () => ({
      clients: [...this.members]
        .filter(({ isOver }) => !isOver)
        .map(({ connectedTime }) => ({ clientId: 'kafkajs', connectedTime })),
    }),
    listGroups: () => this.time.wait(this.#life, this.#latencyMs, '').then(() => [{ id: GROUP }]),
    describeGroup: () => ({
      id: GROUP,
      type: 'classic',
      state: 'Stable',
      members: [...this.members].map(({ memberId, instanceId }) => ({ memberId, instanceId, clientId: 'kafkajs' })),
      partitions: [...new Set([...this.inputTopics, ...this.ownTopics])].flatMap((topic) =>
        PARTITIONS.map((partition) => {
          const [committedOffset = null, endOffset] = [
            this.committed.get(`${topic}-${partition}`),
            this.log(topic, partition).length,
          ];
          return { topic, partition, committedOffset, endOffset, lag: endOffset - committedOffset };
        }),
      ),
    }),
    seekGroup: ({ topic, partition, to }) => this.committed.set(`${topic}-${partition}`, to.offset),
    addFault: (rule) => {
      const id = `fault-${this.#ids++}`;
      this.#faults.set(id, { skip: 0, ...rule, id, hits: 0, held: 0 });
      return { id };
    },
    listFaults: () => [...this.#faults.values()],
    releaseFault: ({ id }) => Object.assign(this.#faults.get(id), { held: 0 }),
    removeFault: ({ id }) => this.#faults.delete(id),
    waitForCrash: () => ({ moment: this.#moment }),
    finishCrash: () => {
      this.#moment = null;
      if (this.#chaos.hold) this.#chaos.hold.crash = 'finished';
      else this.#chaos.credit({ kind: 'crash', description: 'Chaos caused a crash.' });
    },
    describeChaos: () => this.#report(),
    chaosStatus: () => ({ run: this.#report() }),
    stopChaos: () => {
      this.#isChaosOn = false;
      this.#moment = null;
      return this.#report();
    },
    events: ({ since = 0 }) => ({ events: this.#events.filter(({ time }) => time >= since) }),
    explain: () => ({ findings: this.findings }),
    advice: () => this.advice,
    listTransactions: () => [],
  };

  readonly backend = async (name, input) => this.#operations[name](input);

  readonly group = () => this.backend('describeGroup', {});

  async read(topic: string, offsets?: Map<number, number>) {
    return PARTITIONS.flatMap((partition) => this.log(topic, partition).slice(offsets?.get(partition)));
  }

  async startChaos(names, application) {
    const earlierIntervalMs = this.#chaos.commitIntervalMs;
    this.#chaos = Object.assign(new Experiments({ names, isChosen: true, application }), { earlierIntervalMs });
    this.#isChaosOn = true;
    return 'run';
  }

  async removeDeadMembers() {
    for (const member of this.members) if (member.isOver) this.remove(member, 'member-timed-out');
  }

  removeKilledMember() {
    return this.removeDeadMembers();
  }

  explain() {
    return this.backend('explain', {});
  }

  async historyOf() {
    return [];
  }

  async outlastedInterval() {
    return null;
  }

  async assignorOf() {
    return null;
  }
}
