/**
 * Brokers, their quorum and a stand-in on virtual time. Every decision is made by `src/membership/`. The model supplies
 * what Raft and the stand-in's protocol guarantee, and throws when a rule is violated.
 */
import { awaitedBrokers, type ClusterMemory, remember } from '../../../src/membership/cluster-memory.ts';
import {
  decidePlacement,
  lateStandInWaitMs,
  type Obstacle,
  type Place,
  type SeenVoters,
} from '../../../src/membership/placement.ts';
import { nextVoterChange } from '../../../src/membership/voter-rules.ts';

const TICK_MS = 250;
const RECONNECT_MS = 500;
const FOUNDER_WAIT_MS = 3000;
const CHECK_QUORUM_MS = 3000;

interface Cluster {
  readonly id: string;
  voters: Disk[];
  offset: number;
  leader: Disk | null;
  majorityAtMs: number;
  twoSinceMs: number;
  /** Every directory that was formatted for it, including the lost ones. */
  readonly disks: Disk[];
}

interface Disk {
  readonly cluster: Cluster;
  readonly nodeId: number;
  readonly hasController: boolean;
  voters: SeenVoters;
  fetchedAtMs: number;
}

interface Broker {
  readonly ownId: number | null;
  disk: Disk | null;
  state: 'down' | 'searching' | 'queued' | 'running';
  startedAtMs: number;
  wait?: { kind: Obstacle['kind']; sinceMs: number };
}

export class ClusterModel {
  readonly brokers: Broker[];
  /** The kinds of the actions and obstacles that occurred. */
  readonly seen = new Set<string>();
  #nowMs = 0;
  #clusterCount = 0;
  #standIn: { readyAtMs: number; memory?: ClusterMemory; met: Map<Broker, Disk>; hasSeenStranger?: boolean };

  constructor(size: number, hasIds: boolean, standInLateMs: number) {
    this.brokers = Array.from({ length: size }, (_, index) => ({
      ownId: hasIds ? index + 1 : null,
      disk: null,
      state: 'down',
      startedAtMs: 0,
    }));
    this.restartStandIn(standInLateMs);
  }

  restartStandIn(afterMs: number): void {
    if (this.#standIn?.readyAtMs > this.#nowMs - RECONNECT_MS) return;
    this.#standIn = { readyAtMs: this.#nowMs + afterMs, met: new Map() };
  }

  start(broker: Broker): void {
    if (broker.state !== 'down') return;
    Object.assign(broker, { state: broker.disk ? 'running' : 'searching', startedAtMs: this.#nowMs, wait: undefined });
  }

  kill(broker: Broker, { empties = false } = {}): void {
    broker.state = 'down';
    if (empties) broker.disk = null;
  }

  run(durationMs: number): void {
    for (const endMs = this.#nowMs + durationMs; this.#nowMs < endMs; this.#nowMs += TICK_MS) {
      for (const cluster of this.clusters) this.#runQuorum(cluster);
      this.#runStandIn();
    }
  }

  /** The clusters of which a directory exists. */
  get clusters(): Cluster[] {
    return [...new Set(this.brokers.flatMap(({ disk }) => disk?.cluster ?? []))];
  }

  keepsMajority({ voters }: Cluster): boolean {
    return voters.filter((voter) => this.brokers.some(({ disk }) => disk === voter)).length > voters.length / 2;
  }

  isRunning = (disk: Disk): boolean => this.brokers.some((each) => each.disk === disk && each.state === 'running');

  #runQuorum(cluster: Cluster): void {
    const nowMs = this.#nowMs;
    const running = cluster.voters.filter(this.isRunning);
    if (running.length > cluster.voters.length / 2) cluster.majorityAtMs = nowMs;
    if (!running.includes(cluster.leader) || nowMs - cluster.majorityAtMs > CHECK_QUORUM_MS) {
      cluster.leader = cluster.majorityAtMs === nowMs ? running.at(-1) : null;
      // A new leader has heard from no observer, and counts a voter's silence from now.
      for (const disk of cluster.disks) disk.fetchedAtMs = cluster.voters.includes(disk) ? nowMs - 1 : -Infinity;
      cluster.twoSinceMs = nowMs;
    }
    if (cluster.leader === null) return;
    for (const disk of cluster.disks.filter(this.isRunning)) {
      disk.fetchedAtMs = nowMs;
      disk.voters = { ids: cluster.voters.map(({ nodeId }) => nodeId), offset: cluster.offset };
    }
    if (cluster.voters.length !== 2) cluster.twoSinceMs = nowMs;
    if (nowMs - cluster.twoSinceMs > CHECK_QUORUM_MS) throw new Error('the quorum stays at two voters');
    const replicaOf = (disk: Disk) => ({ disk, nodeId: disk.nodeId, silentMs: nowMs - disk.fetchedAtMs });
    const candidates = cluster.disks.filter((disk) => disk.hasController && !cluster.voters.includes(disk));
    const change = nextVoterChange({
      leaderId: cluster.leader.nodeId,
      voters: cluster.voters.map(replicaOf),
      candidates: candidates.filter(this.isRunning).map(replicaOf),
    });
    if (change === null) return;
    const { disk } = change.replica;
    const before = cluster.voters;
    cluster.voters = change.kind === 'add' ? [...before, disk] : before.filter((voter) => voter !== disk);
    cluster.offset++;
    this.seen.add(`${before.length} to ${cluster.voters.length} voters`);
    if (cluster.voters.length > 3) throw new Error('the quorum has four voters');
    if (new Set(cluster.voters.map(({ nodeId }) => nodeId)).size < cluster.voters.length) {
      throw new Error('two voters have one id');
    }
    if (before.length === 3 && this.isRunning(disk)) throw new Error('a running voter was replaced');
    if (before.length === 1 && candidates.filter(this.isRunning).length < 2) {
      throw new Error('a second voter was added without a third');
    }
  }

  #runStandIn(): void {
    const standIn = this.#standIn;
    const upMs = this.#nowMs - standIn.readyAtMs;
    const waitMs = lateStandInWaitMs({ isOnLoopback: true, hasFoundZooKeeper: false, canHavePeers: true });
    for (const broker of this.brokers.filter(({ state }) => state === 'searching')) {
      if (upMs >= 0) broker.state = 'queued';
      else if (this.#nowMs - broker.startedAtMs >= waitMs) throw new Error('a broker runs alone');
    }
    if (upMs < RECONNECT_MS) return;
    const announced = this.brokers.filter(({ state }) => state === 'running');
    const running = announced.map(({ disk: { nodeId, cluster, hasController, voters } }) => ({
      nodeId,
      clusterId: cluster.id,
      hasController,
      voters,
      isStarting: cluster.leader === null,
    }));
    standIn.memory = remember(standIn.memory, running);
    const isOneDown =
      standIn.memory?.nodeIds.length > running.length ||
      [...standIn.met.keys()].some((each) => each.state !== 'running');
    const isStranger = (each: Broker): boolean => standIn.met.get(each)?.cluster !== each.disk.cluster;
    standIn.hasSeenStranger ||= standIn.met.size > 0 && isOneDown && announced.some(isStranger);
    for (const broker of announced) standIn.met.set(broker, broker.disk);
    const queue = this.brokers.filter(({ state }) => state === 'queued').sort((a, b) => a.startedAtMs - b.startedAtMs);
    const [broker] = queue;
    if (broker === undefined || (running.length === 0 && upMs < FOUNDER_WAIT_MS)) return;

    const cluster = announced[0]?.disk.cluster;
    const newIds = queue.map(({ ownId }) => ownId ?? undefined);
    const known = {
      ownId: broker.ownId,
      running,
      knownIds: cluster?.disks.map(({ nodeId }) => nodeId) ?? [],
      reachedIds: running.filter(({ hasController }) => hasController).map(({ nodeId }) => nodeId),
      awaitedIds: awaitedBrokers(standIn.memory, newIds),
    };
    let action = decidePlacement({ ...known, waitedMs: 0 });
    if (action.kind === 'wait') {
      if (broker.wait?.kind !== action.obstacle.kind)
        broker.wait = { kind: action.obstacle.kind, sinceMs: this.#nowMs };
      action = decidePlacement({ ...known, waitedMs: this.#nowMs - broker.wait.sinceMs });
    }
    this.seen.add(action.kind);
    if (action.kind === 'wait' || action.kind === 'refuse') {
      this.#checkObstacle(action.obstacle, queue);
      if (action.kind === 'refuse') broker.state = 'down';
    } else this.#place(broker, action, action.kind === 'found' ? this.#found(broker, queue) : cluster);
  }

  #checkObstacle(obstacle: Obstacle, queue: Broker[]): void {
    this.seen.add(obstacle.kind);
    if (obstacle.kind === 'voters-unreachable' && !this.#hasNamesake()) throw new Error('the network was blamed');
    const hasOneCluster = this.#clusterCount === 1;
    if (obstacle.kind === 'cluster-stopped' && hasOneCluster && queue.length === this.brokers.length) {
      if (queue[0].ownId !== null || this.#standIn.memory.nodeIds.length <= queue.length) {
        throw new Error('all brokers were emptied together, but they wait');
      }
    }
  }

  /** Whether a broker without a controller runs under the id of a voter. */
  #hasNamesake(): boolean {
    return this.brokers.some(({ disk }) => disk && !disk.hasController && disk.voters.ids.includes(disk.nodeId));
  }

  #found(founder: Broker, queue: Broker[]): Cluster {
    if (this.brokers.some(({ state }) => state === 'running')) throw new Error('a second cluster beside a member');
    const { met, memory, hasSeenStranger } = this.#standIn;
    const hasMet = (broker: Broker): boolean => met.has(broker) && met.get(broker).cluster.id === memory?.clusterId;
    const mayReturn = this.brokers.some((broker) => hasMet(broker) && met.get(broker) === broker.disk);
    // A stranger without an id cannot be told from an emptied member that was down when it came.
    const areKnown = founder.ownId !== null || (queue.every(hasMet) && !hasSeenStranger);
    const waitedMs = this.#nowMs - (founder.wait?.sinceMs ?? this.#nowMs);
    if (mayReturn && areKnown && waitedMs < 30_000) throw new Error('a second cluster before the wait has ended');
    const id = `cluster-${++this.#clusterCount}`;
    return { id, voters: [], offset: 0, leader: null, majorityAtMs: 0, twoSinceMs: 0, disks: [] };
  }

  #place(broker: Broker, { kind, nodeId, hasController, voters }: Place, cluster: Cluster): void {
    const disk = { cluster, nodeId, hasController, voters, fetchedAtMs: -Infinity };
    cluster.disks.push(disk);
    if (kind === 'found') cluster.voters = [disk];
    Object.assign(broker, { disk, state: 'running' });
  }
}
