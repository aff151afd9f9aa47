/**
 * Simulates one world, which its seed determines:
 *
 * 1. The cluster starts, and the topics are created.
 * 2. Faults (faults.ts) are injected for `faultyMs`. Meanwhile clients produce, consume, commit and run transactions, and an
 *    admin client reassigns partitions and creates and deletes topics.
 * 3. All faults are repaired, the replicas get back in sync, and the coordinator completes every prepared transaction.
 * 4. All logs are read and compared.
 *
 * With `hasOutages`, step 2 has tolerable outages and a staggered one (outages.ts) instead of faults, and a severe outage follows step 4.
 * Outages run without compaction, and a record counts as being on a disk only if no corrupt batch precedes it.
 *
 * The seed selects one of the setups in shapes.ts. Of every eleven seeds, one runs without shortcuts and one in the mode `minimal`. Every
 * seventh also has two share groups.
 *
 * In step 3, all replicas must be in sync within two minutes. Once the timeouts of hanging transactions have passed, none may stay prepared
 * for five seconds, which is checked before any client takes one over. The run does not wait for a timeout on a coordinator whose clock is
 * behind.
 *
 * To validate a check, temporarily introduce the bug that it should find, such as acknowledging an offset commit before it is replicated.
 * Some of the first seeds must then fail.
 */
import { SeededRandom } from '../fuzz/seeded-random.ts';
import { createTopics, LOSSY_TOPIC, runAdministrator } from './administrator.ts';
import { type Address, Client, type ClientOptions, TOPIC } from './client.ts';
import { type Isolation, readAll, runConsumer } from './consumers.ts';
import { type FaultKind, Faults } from './faults.ts';
import { checkStillAborted } from './final-checks.ts';
import { committedOffset, runCommitter } from './group-commits.ts';
import { GroupMembers, type MembersOptions } from './group-members.ts';
import { History } from './history.ts';
import { runLogKeeper } from './log-keeper.ts';
import { LossWatch } from './loss-watch.ts';
import { type OutageKind, Outages } from './outages.ts';
import { runPipeliningProducer, runProducer, runWanderingProducer } from './producers.ts';
import { runQuorumAdministrator } from './quorum-administrator.ts';
import { Reconfigurer } from './reconfigurer.ts';
import { type Shape, shapeOf, withOutageSettings } from './shapes.ts';
import { configureShareGroups, runShareMembers } from './share-members.ts';
import { NO_SHARE_COUNTS, SHARE_GROUPS, type ShareCounts, ShareWatch } from './share-watch.ts';
import { hostOf, SimulatedCluster } from './simulated-cluster.ts';
import { SimulatedNetwork } from './simulated-network.ts';
import {
  HANGING_PREFIX,
  runHangingProducers,
  runTransactions,
  runTwin,
  type TransactionsOptions,
  takeOver,
} from './transactions.ts';
import { Violation } from './violation.ts';
import { Life, VirtualTime } from './virtual-time.ts';
import { Watch } from './watch.ts';

export interface SimulationResult {
  readonly hash: string;
  readonly shape: string;
  readonly eventCount: number;
  readonly virtualMs: number;
  readonly leaderEpochs: number;
  readonly counts: ShareCounts & {
    readonly acknowledgedRecords: number;
    readonly acknowledgedCommits: number;
    readonly committedTransactions: number;
    readonly abortedTransactions: number;
    /** The transactions of hanging producers that the coordinator aborted by itself. */
    readonly timedOutTransactions: number;
    /** Outages duplicate no request. */
    readonly requestsThatCameTwice?: number;
    readonly groupGenerations: number;
    readonly voterChanges: number;
    /** The acknowledged records that a severe outage left only in saved files. */
    readonly savedRecords?: number;
    /** The acknowledged records that were served from after a hole. */
    readonly recordsAfterHoles?: number;
  };
  readonly faults: ReadonlyMap<FaultKind | OutageKind, number>;
}

export interface SimulationOptions {
  readonly seed: number;
  readonly faultyMs?: number;
  readonly hasOutages?: boolean;
  /** Receives the nodes' log lines and the injected faults. */
  readonly trace?: (text: string) => void;
}

const FAULTY_MS = 45_000;
/** No further tolerable outage is prepared after this time. */
const OUTAGES_MS = 8000;
/** Every outage copies and scans the disks, which is slow with large records. */
const OUTAGE_VALUE_SIZE = 200;
const START_MS_MAX = 60_000;
/** How long the cluster may take to get back in sync after the faults end. */
const PEACE_MS_MAX = 120_000;
/** This covers a hanging producer's timeout and the coordinator's next check, on a clock that runs at half speed. */
const TIMING_OUT_MS = 7000;
/** How long a healthy cluster may take to write the markers of its prepared transactions. */
const PREPARED_MS_MAX = 5000;
const TWIN_PAUSE_MS_MAX = 30_000;
const CLIENT_HOST_COUNT = 10;
const MEMBER_HOSTS = [11, 12, 13];
const QUORUM_ADMINISTRATOR_HOST = 14;
const TAKING_OVER_HOST = 15;
const LOG_KEEPER_HOST = 16;
/** Each group gets three, which is more than the topic has partitions, so that members compete for records. */
const SHARE_MEMBER_HOSTS = [17, 18, 19, 20, 21, 22];
const RECONFIGURER_HOST = 23;
const HANGING_HOST = 24;
const PIPELINING_HOST = 25;
const hostOfClient = (index: number): string => `10.0.1.${index}`;
/**
 * The clients whose requests must not be duplicated, or arrive long after they were retried, as on a lossy network. A late commit would
 * undo a newer one, a record without a producer id would be appended twice, and before KIP-890 a late EndTxn would end the next
 * transaction. Kafka behaves the same. A repeated request of a share member could release its records without its knowledge.
 */
const PUNCTUAL: ReadonlySet<string> = new Set(
  [5, 6, 7, 8, ...MEMBER_HOSTS, QUORUM_ADMINISTRATOR_HOST, ...SHARE_MEMBER_HOSTS, HANGING_HOST].map(hostOfClient),
);

export async function simulate(options: SimulationOptions): Promise<SimulationResult> {
  const world = new World(options);
  try {
    return await world.run();
  } catch (error) {
    const cause = error instanceof Error ? error : new Error(String(error));
    throw new Error(`seed ${options.seed}, ${(world.nowMs / 1000).toFixed(3)} s: ${cause.message}`, { cause });
  }
}

class World {
  readonly #shape: Shape;
  readonly #time = new VirtualTime();
  readonly #random: SeededRandom;
  readonly #network: SimulatedNetwork;
  readonly #cluster: SimulatedCluster;
  readonly #watch: Watch;
  readonly #faults: Faults;
  readonly #outages: Outages | null;
  readonly #history = new History();
  /** The lifetime that all clients share. */
  readonly #life = new Life();
  readonly #faultyMs: number;
  readonly #trace: ((text: string) => void) | null;
  #shares: ShareWatch | null = null;
  #losses: LossWatch | null = null;
  #shareMemberCount = 0;
  #timedOutCount = 0;
  #tracedStates = '';
  #clientFailure: unknown = null;
  #votersAreBusy = false;

  constructor({ seed, hasOutages = false, faultyMs = hasOutages ? OUTAGES_MS : FAULTY_MS, trace }: SimulationOptions) {
    this.#random = new SeededRandom(seed);
    this.#shape = hasOutages ? withOutageSettings(shapeOf(seed), this.#newRandom()) : shapeOf(seed);
    this.#faultyMs = faultyMs;
    const time = this.#time;
    this.#trace = trace === undefined ? null : (text) => trace(`${(time.nowMs / 1000).toFixed(3)} ${text}`);
    const network = new SimulatedNetwork(time, this.#newRandom(), (host) => PUNCTUAL.has(host));
    const { furtherBrokers, settings, dataPaths, isSynced, disksFail, disksAreReplaced } = this.#shape;
    const random = this.#newRandom();
    const cluster = new SimulatedCluster({
      time,
      network,
      random,
      furtherBrokers,
      settings,
      dataPaths,
      trace: this.#trace,
    });
    const history = this.#history;
    const watch = new Watch(cluster, history);
    const say = (text: string) => this.#say(text);
    const clientHosts = [...Array.from({ length: CLIENT_HOST_COUNT }, (_, index) => index + 1), PIPELINING_HOST]
      .map(hostOfClient)
      .filter((host) => !PUNCTUAL.has(host));
    this.#network = network;
    this.#cluster = cluster;
    this.#watch = watch;
    const options = {
      ...{ time, network, cluster, watch, history, clientHosts, isSynced, disksFail, disksAreReplaced, say },
      votersAreBusy: () => this.#votersAreBusy,
      random: this.#newRandom(),
    };
    this.#faults = new Faults(options);
    this.#outages = hasOutages
      ? new Outages({
          ...options,
          until: (what, holds) => this.#until(what, PEACE_MS_MAX, holds),
          inBackground: (work) => this.#allInBackground([work]),
          reconfigurer: new Reconfigurer(this.#client(RECONFIGURER_HOST), cluster, watch),
        })
      : null;
  }

  get nowMs(): number {
    return this.#time.nowMs;
  }

  async run(): Promise<SimulationResult> {
    this.#trace?.(`--- ${this.#shape.name}`);
    for (const nodeId of this.#cluster.nodeIds) this.#cluster.start(nodeId);
    let isCreated = false;
    this.#background(createTopics(this.#client(1)), () => {
      isCreated = true;
    });
    await this.#until('the topics are created', START_MS_MAX, () => isCreated && this.#watch.isSettled);

    let isOver = false;
    let isDrained = false;
    if (this.#shape.hasShareGroups) await this.#startShareGroups({ isOver: () => isOver, stopped: () => isDrained });
    let working = 0;
    for (const work of this.#clients(() => isOver)) {
      working++;
      this.#background(work, () => working--);
    }
    const { group } = this.#shape;
    let isPeaceful = false;
    const members =
      group === null
        ? null
        : new GroupMembers(group, MEMBER_HOSTS.length, { isOver: () => isOver, stopped: () => isPeaceful });
    for (const host of members === null ? [] : MEMBER_HOSTS) {
      working++;
      this.#background(members!.run(this.#client(host)), () => working--);
    }
    await this.#injectFaults();

    isOver = true;
    if (members !== null) {
      await this.#until('the group is stable', PEACE_MS_MAX, () => members.isStable(this.#time.nowMs));
    }
    isPeaceful = true;
    await this.#until('all is in sync', PEACE_MS_MAX, () => working === 0 && this.#watch.isSettled);
    await this.#endTransactions();
    const endOffsetOf = (log: string) => this.#watch.committedEndOffset(log);
    await this.#until('the share groups are drained', PEACE_MS_MAX, () => this.#shares?.isDrained(endOffsetOf) ?? true);
    isDrained = true;
    // The responses to their last acknowledgements may still be in flight.
    await this.#until('the share members have stopped', PEACE_MS_MAX, () => this.#shareMemberCount === 0);
    await this.#readEverything();
    this.#watch.checkHistory();
    this.#shares?.checkHistory(endOffsetOf);
    if (this.#outages !== null) await this.#runSevereOutage(this.#outages);
    return this.#result();
  }

  async #injectFaults(): Promise<void> {
    const endMs = this.#time.nowMs + this.#faultyMs;
    if (this.#outages !== null) {
      while (this.#time.nowMs < endMs) await this.#outages.tolerable();
      await this.#outages.staggered();
      return;
    }
    this.#faults.begin();
    await this.#until('the faults are over', this.#faultyMs + 1, () => this.#time.nowMs >= endMs);
    this.#faults.end();
  }

  /** The coordinator must first finish what it can without a client. Only then are the open transactions taken over. */
  async #endTransactions(): Promise<void> {
    const { transactions } = this.#watch;
    const isHanging = (transactionalId: string) => transactionalId.startsWith(HANGING_PREFIX);
    const hanging = () => transactions.idsIn('Ongoing').filter(isHanging);
    const endMs = this.#time.nowMs + TIMING_OUT_MS;
    await this.#until('the timeouts have passed', PEACE_MS_MAX, () => hanging().length === 0 || this.nowMs >= endMs);

    const isNonePrepared = () => transactions.idsIn('PrepareCommit', 'PrepareAbort').length === 0;
    await this.#until('no transaction is prepared', PREPARED_MS_MAX, isNonePrepared);
    this.#timedOutCount = transactions.idsIn('CompleteAbort').filter(isHanging).length;

    const twin = { ...this.#transactional(1, 1), stopped: () => true };
    const areTakenOver = this.#allInBackground(
      [twin.transactionalId, ...hanging()].map((transactionalId) =>
        takeOver(this.#client(TAKING_OVER_HOST), { ...twin, transactionalId }),
      ),
    );
    await this.#until('the last transactions are ended', PEACE_MS_MAX, () => areTakenOver() && this.#watch.isSettled);
  }

  async #runSevereOutage(outages: Outages): Promise<void> {
    // These clients may see offsets go back, so they have their own history, whose violations are ignored.
    const history = new History();
    for (const [log, deletion] of this.#history.deletions) history.deletions.set(log, deletion);
    const client = (index: number) => ({ ...this.#client(index), history });
    const watch = this.#watch;
    watch.allowLoss();
    const losses = new LossWatch(this.#cluster, watch, history);
    this.#losses = losses;

    let isOver = false;
    const stopped = () => isOver;
    const areDone = this.#allInBackground([
      runCommitter(client(5), 'late committer', stopped),
      // An idempotent producer cannot continue its sequence after a loss.
      ...['x', 'y', 'z'].map((name) => runWanderingProducer(client(6), stopped, { name, thinkMsMax: 100 })),
    ]);
    await outages.severe(losses);
    const { length } = history.acknowledged;
    await this.#until('a record is acknowledged again', PEACE_MS_MAX, () => history.acknowledged.length > length);
    isOver = true;
    await this.#until(
      'the clients are served after the severe outage',
      PEACE_MS_MAX,
      () => areDone() && watch.isSettled,
    );

    const isRead = this.#allInBackground(
      watch.partitions.flatMap((one, index) => {
        const { highWatermark, lastStableOffset } = watch.leaderOf(one)!;
        return [
          readAll(
            client(100 + index),
            { ...one, isolation: 'uncommitted' },
            losses.readableEndOffset(one, highWatermark),
          ),
          readAll(
            client(100 + index),
            { ...one, isolation: 'committed' },
            losses.readableEndOffset(one, lastStableOffset),
          ),
        ];
      }),
    );
    await this.#until('all is read after the severe outage', PEACE_MS_MAX, isRead);
    losses.check(history.consumed);
    for (const place of losses.undecided) history.readCommitted.delete(place);
    checkStillAborted(this.#history, history.readCommitted);
  }

  /** Returns a function that reports whether all of the work is done. */
  #allInBackground(works: readonly Promise<void>[]): () => boolean {
    let working = works.length;
    for (const work of works) this.#background(work, () => working--);
    return () => working === 0;
  }

  async #startShareGroups(options: MembersOptions): Promise<void> {
    this.#background(configureShareGroups(this.#client(SHARE_MEMBER_HOSTS[0]!)), () => undefined);
    await this.#until('all brokers have the configs of the share groups', START_MS_MAX, () =>
      [...this.#cluster.running.values()].every(({ quorum }) =>
        SHARE_GROUPS.every((group) => quorum!.image.configs.group(group).size > 0),
      ),
    );
    const partitions = this.#watch.partitions.filter(({ topic }) => topic === TOPIC);
    const watch = new ShareWatch(this.#cluster, this.#history, partitions);
    this.#shares = watch;
    for (const [index, host] of SHARE_MEMBER_HOSTS.entries()) {
      const group = SHARE_GROUPS[index % SHARE_GROUPS.length]!;
      this.#shareMemberCount++;
      const members = runShareMembers(this.#client(host), { ...options, group, watch });
      this.#background(members, () => this.#shareMemberCount--);
    }
  }

  #transactional(index: number, protocol: 1 | 2): Omit<TransactionsOptions, 'stopped'> {
    return { transactionalId: `transactional-${index}`, name: `t${index}`, protocol };
  }

  #clients(isOver: () => boolean): Promise<void>[] {
    const transactional = (index: number, protocol: 1 | 2) => {
      return { ...this.#transactional(index, protocol), stopped: isOver };
    };
    const largeValueSize = this.#outages === null ? undefined : OUTAGE_VALUE_SIZE;
    return [
      runProducer(this.#client(1), 'p1', isOver, largeValueSize),
      runProducer(this.#client(2), 'p2', isOver, largeValueSize),
      runPipeliningProducer(this.#client(PIPELINING_HOST), isOver, (...where) => this.#leads(...where)),
      runConsumer(this.#client(3), 'uncommitted', isOver),
      runConsumer(this.#client(4), 'committed', isOver),
      runCommitter(this.#client(5), 'committer', isOver),
      runWanderingProducer(this.#client(6), isOver),
      runTransactions(this.#client(7), transactional(1, 1)),
      this.#twins(8, (count) => ({ ...transactional(1, 1), name: `t1-twin${count}` }), isOver),
      runTransactions(this.#client(9), transactional(2, 2)),
      runHangingProducers(this.#client(HANGING_HOST), isOver),
      runAdministrator(this.#client(10), this.#cluster.nodeIds, isOver),
      ...(this.#shape.logsChange ? [runLogKeeper(this.#client(LOG_KEEPER_HOST), this.#cluster.dataPaths, isOver)] : []),
      ...(this.#shape.votersChange ? [this.#quorumAdministrator(isOver)] : []),
    ];
  }

  #leads({ host }: Address, partition: number): boolean {
    const found = this.#watch.partitions.find((each) => each.topic === TOPIC && each.partition === partition);
    return found !== undefined && hostOf(this.#watch.committedStateOf(found).leader) === host;
  }

  #quorumAdministrator(isOver: () => boolean): Promise<void> {
    return runQuorumAdministrator(this.#client(QUORUM_ADMINISTRATOR_HOST), {
      stopped: isOver,
      isCareful: () => this.#faults.forgetful !== null || this.#outages?.isActive === true,
      busy: (isBusy) => {
        this.#votersAreBusy = isBusy;
      },
    });
  }

  async #twins(
    index: number,
    options: (count: number) => Parameters<typeof runTwin>[1],
    isOver: () => boolean,
  ): Promise<void> {
    const client = this.#client(index);
    for (let count = 0; !isOver(); count++) {
      await runTwin(client, options(count));
      await this.#time.wait(
        this.#life,
        client.random.nextInt(Math.min(TWIN_PAUSE_MS_MAX, this.#faultyMs)),
        'the twin rests',
      );
    }
  }

  async #readEverything(): Promise<void> {
    let reading = 0;
    let index = 100;
    for (const { topic, partition, log } of this.#watch.partitions) {
      if (topic.startsWith('__') || topic === LOSSY_TOPIC) continue;
      for (const isolation of ['uncommitted', 'committed'] satisfies Isolation[]) {
        reading++;
        const source = { topic, partition, isolation };
        const endOffset = this.#watch.committedEndOffset(log);
        this.#background(readAll(this.#client(index++), source, endOffset), () => reading--);
      }
    }
    for (const group of new Set(this.#history.transactions.map(({ transactionalId }) => transactionalId))) {
      reading++;
      const client = new Client(this.#client(index++));
      const look = async () => {
        this.#history.transactionOffsets.set(group, await committedOffset(client, group, 0));
      };
      this.#background(look(), () => reading--);
    }
    await this.#until('all is read', PEACE_MS_MAX, () => reading === 0);
  }

  #result(): SimulationResult {
    const { acknowledged, commits, transactions } = this.#history;
    const countOf = (wanted: string) => transactions.filter(({ outcome }) => outcome === wanted).length;
    return {
      hash: this.#time.hash,
      shape: this.#shape.name,
      eventCount: this.#time.eventCount,
      virtualMs: this.#time.nowMs,
      leaderEpochs: this.#watch.leaderEpochs,
      counts: {
        acknowledgedRecords: acknowledged.length,
        acknowledgedCommits: commits.length,
        committedTransactions: countOf('committed'),
        abortedTransactions: countOf('aborted'),
        timedOutTransactions: this.#timedOutCount,
        ...(this.#outages === null ? { requestsThatCameTwice: this.#network.duplicateCount } : {}),
        groupGenerations: this.#watch.generationCount,
        voterChanges: this.#watch.voterChanges,
        ...(this.#shares?.counts ?? NO_SHARE_COUNTS),
        ...(this.#losses === null
          ? {}
          : { savedRecords: this.#losses.savedCount, recordsAfterHoles: this.#losses.afterHoleCount }),
      },
      faults: (this.#outages ?? this.#faults).counts,
    };
  }

  async #until(what: string, timeoutMs: number, holds: () => boolean): Promise<void> {
    const deadlineMs = this.#time.nowMs + timeoutMs;
    while (!holds()) {
      if (this.#time.nowMs > deadlineMs) throw new Violation(`not within ${timeoutMs / 1000} s: ${what}`);
      if (!(await this.#time.next())) throw new Violation(`no events are left while waiting until ${what}`);
      if (this.#trace !== null) this.#traceStates(this.#trace);
      this.#shares?.observe();
      this.#watch.check();
      this.#faults.observe();
      this.#losses?.observe();
      if (this.#clientFailure !== null) throw this.#clientFailure;
    }
  }

  #traceStates(trace: (text: string) => void): void {
    const { states } = this.#watch;
    if (states !== this.#tracedStates) trace(`... ${states}`);
    this.#tracedStates = states;
  }

  #background(work: Promise<void>, done: () => void): void {
    work.then(done, (error: unknown) => {
      this.#clientFailure = error;
    });
  }

  #newRandom(): SeededRandom {
    return new SeededRandom(this.#random.nextInt(2 ** 30));
  }

  #client(index: number): ClientOptions {
    return {
      host: hostOfClient(index),
      bootstrap: this.#cluster.bootstrap,
      time: this.#time,
      network: this.#network,
      life: this.#life,
      random: this.#newRandom(),
      history: this.#history,
    };
  }

  #say(text: string): void {
    this.#time.note(text);
    this.#trace?.(`--- ${text}`);
  }
}
