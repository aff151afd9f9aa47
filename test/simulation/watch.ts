/**
 * The invariants that must hold after every event:
 *
 * - Each epoch of the metadata quorum and of every partition, internal ones included, has one leader, in one incarnation.
 * - A node's quorum epoch never decreases, even across a restart.
 * - A running node's leader epochs and high watermarks never decrease.
 * - Committed records never change, whichever node leads (committed-logs.ts).
 * - Every replica in the ISR or ELR has all committed records on its disk (in-sync-watch.ts).
 * - Every acknowledged record is committed at its acknowledged offset, and every acknowledged offset commit is committed.
 * - The committed metadata (metadata-watch.ts) and the group coordinator's records (group-watch.ts) are consistent.
 * - Fetch sessions and replica fetchers skip only partitions in which a full scan would find nothing.
 * - Voters change one at a time (voter-watch.ts).
 *
 * An event runs in one process, so only the nodes that have run since the last check are checked. A periodic audit verifies that the others
 * are unchanged.
 *
 * The checks read the disks directly, not through the log code under test. For the topic that may lose records, only leaders and epochs are
 * checked, and its replicas must match in the end.
 */
import type { MetadataImage } from '../../src/metadata/metadata-image.ts';
import type { MetadataQuorum } from '../../src/quorum/metadata-quorum.ts';
import type { Partition } from '../../src/replication/partition.ts';
import { decodeCoordinatorKey, decodeCoordinatorValue, readCoordinatorKeyType } from '../../src/wire/record-framing.ts';
import * as header from '../../src/wire/records/record-batch.ts';
import { readRecords } from '../../src/wire/records/records.ts';
import { offsetCommitKey, offsetCommitValue } from '../../src/wire/schema/offset-commit-record.ts';
import { LOSSY_TOPIC } from './administrator.ts';
import { TOPIC } from './client.ts';
import { CommittedLogs, type LogState, METADATA_LOG } from './committed-logs.ts';
import { type ExistingPartition, isLossy, partitionsOf } from './existing-partition.ts';
import { checkAgreement, checkNothingLost, checkTransactions, checkVoters } from './final-checks.ts';
import { GroupWatch } from './group-watch.ts';
import { type History, logOf } from './history.ts';
import { InSyncWatch } from './in-sync-watch.ts';
import { MetadataWatch, type PartitionModel } from './metadata-watch.ts';
import { CONTROLLER_IDS, type RunningNode, type SimulatedCluster } from './simulated-cluster.ts';
import { storedBatches } from './stored-records.ts';
import { TransactionWatch } from './transaction-watch.ts';
import { Violation } from './violation.ts';
import { nameOf, VoterWatch } from './voter-watch.ts';

const OFFSETS_TOPIC = '__consumer_offsets';
const TRANSACTIONS_TOPIC = '__transaction_state';
const CHECKS_PER_AUDIT = 1000;

export class Watch {
  readonly transactions = new TransactionWatch();
  readonly #cluster: SimulatedCluster;
  readonly #history: History;
  readonly #metadata: MetadataWatch;
  readonly #inSync: InSyncWatch;
  readonly #group: GroupWatch;
  readonly #voters: VoterWatch;
  readonly #logs: CommittedLogs;
  /** The quorum epoch of each node. */
  readonly #epochs = new Map<number, number>();
  /** Every offset that a group has committed for a partition of the topic, by `group/partition`. */
  readonly #offsets = new Map<string, Set<number>>();
  #acknowledgedCount = 0;
  #commitCount = 0;
  #checkCount = 0;
  #image: MetadataImage | null = null;
  #partitions: readonly ExistingPartition[] = [];
  #isInSync = false;
  #allowsLoss = false;

  constructor(cluster: SimulatedCluster, history: History) {
    this.#cluster = cluster;
    this.#history = history;
    this.#logs = new CommittedLogs(cluster, (log, batch) => this.#newlyCommitted(log, batch));
    const violated = (text: string) => history.violated(text);
    const inSync = new InSyncWatch({
      cluster,
      committedEndOffset: (log) => this.committedEndOffset(log),
      isCurrent: (partition) => this.#metadata.find(partition.topicId, partition.partition) === partition,
      violated,
    });
    this.#inSync = inSync;
    this.#group = new GroupWatch(violated);
    this.#voters = new VoterWatch(violated);
    this.#metadata = new MetadataWatch({
      mayLose: (topic) => topic === LOSSY_TOPIC,
      violated,
      changed: (partition) => inSync.changed(partition),
      registered: (brokerId, logDirs) => inSync.registered(brokerId, logDirs),
      unfenced: (brokerId) => inSync.unfenced(brokerId),
    });
  }

  /** The end offset is exclusive. */
  committedEndOffset(log: string): number {
    return this.#logs.endOffset(log);
  }

  get leaderEpochs(): number {
    return this.#logs.leaderEpochs;
  }

  /** Counts the generations of the shared group, or the epochs of its members. */
  get generationCount(): number {
    return this.#group.generationCount;
  }

  get voterChanges(): number {
    return this.#voters.changeCount;
  }

  /** The node may have lost records that it had acknowledged. */
  hasForgotten(nodeId: number): void {
    this.#inSync.hasForgotten(nodeId);
  }

  /** The stopped node's copy of the log was damaged. */
  isDamaged(nodeId: number, log: string): void {
    this.#inSync.isDamaged(nodeId, log);
  }

  /** Whether a replica on another node has all committed records. */
  hasOtherCompleteCopy(nodeId: number, { topic, topicId, partition, log }: ExistingPartition): boolean {
    const committed = this.#metadata.find(topicId, partition);
    // A deposed leader's log can be long enough, but have its own records in place of the committed ones.
    const hasDiverged = (other: number): boolean => {
      const batches = storedBatches(
        this.#cluster.diskOf(other),
        this.#cluster.logPathOf(other, `${topic}-${partition}`),
      );
      return [...batches].some((batch) => this.#logs.contradicts(log, batch));
    };
    return (
      committed === undefined ||
      this.#inSync.longEnough(committed).some((other) => other !== nodeId && !hasDiverged(other))
    );
  }

  /** Returns the committed state, which is known even while no node runs. The topic must not have been deleted. */
  committedStateOf({ topicId, partition }: ExistingPartition): Readonly<PartitionModel> {
    return this.#metadata.find(topicId, partition)!;
  }

  /** Stops checking the records of all topics. The quorum, elections and leader epochs are still checked. */
  allowLoss(): void {
    this.#allowsLoss = true;
  }

  #mayLose(topic: string): boolean {
    return this.#allowsLoss || topic === LOSSY_TOPIC;
  }

  /** Returns the leader's replica, or null if no leader is running. */
  leaderOf({ topic, partition, state }: ExistingPartition): Partition | null {
    const found = this.#cluster.running.get(state.leader)?.broker?.partitions.find(topic, partition);
    return typeof found === 'object' ? found : null;
  }

  /** The node has lost all its data, including its quorum epoch. */
  isNew(nodeId: number): void {
    this.hasForgotten(nodeId);
    this.#epochs.delete(nodeId);
  }

  /** Whether all controllers are voters under their current directory ids, and all running nodes know that. */
  get votersHaveTheirDisks(): boolean {
    const { voters } = this.#voters;
    if (voters === null || voters.size !== CONTROLLER_IDS.length) return false;
    const isIn = (voterId: number, directoryId: string | null) =>
      directoryId !== null && voters.has(nameOf({ voterId, directoryId }));
    return (
      CONTROLLER_IDS.every((nodeId) => isIn(nodeId, this.#cluster.directoryIdOf(nodeId))) &&
      [...this.#cluster.running.values()].every(({ quorum }) => quorum !== null && this.#knowsVoters(quorum))
    );
  }

  #knowsVoters({ raft }: MetadataQuorum): boolean {
    const { voters } = raft.voters;
    return voters.length === CONTROLLER_IDS.length && voters.every((voter) => this.#voters.voters!.has(nameOf(voter)));
  }

  /** Throws a Violation. */
  check(): void {
    if (this.#cluster.failure !== null) throw this.#cluster.failure;
    if (++this.#checkCount % CHECKS_PER_AUDIT === 0) this.#audit();
    for (const running of this.#cluster.running.values()) {
      if (!running.life.hasActed) continue;
      running.life.hasActed = false;
      const { quorum, broker } = running;
      if (quorum !== null) this.#checkQuorum(running, quorum);
      if (broker === null) continue;
      for (const partition of broker.partitions.online()) this.#checkPartition(running, partition);
      for (const { topic, partition } of broker.missedChanges()) {
        throw new Violation(`the fetches of node ${running.nodeId} skip ${topic}-${partition}, which has changed`);
      }
    }
    if (!this.#allowsLoss && this.#inSync.hasChanges && this.#knowsAllMetadata) this.#inSync.check();
    this.#checkAcknowledged();
    this.#checkCommits();
    if (this.#history.violation !== null) throw new Violation(this.#history.violation);
  }

  /** Verifies that the nodes not flagged as having run are unchanged. */
  #audit(): void {
    for (const { nodeId, life, quorum, broker } of this.#cluster.running.values()) {
      if (life.hasActed) continue;
      const logs: [object, LogState][] = quorum === null ? [] : [[quorum, stateOfQuorum(quorum)]];
      for (const partition of broker?.partitions.online() ?? []) {
        if (!this.#mayLose(partition.topic)) logs.push([partition, stateOf(partition)]);
      }
      if (logs.every(([owner, state]) => this.#logs.isAsChecked(owner, state))) continue;
      throw new Error(`the state of node ${nodeId} changed although it was not flagged as having run`);
    }
  }

  /** False while only the quorum leader knows that a record is committed, and its disk has no space for that record. */
  get #knowsAllMetadata(): boolean {
    const known = this.committedEndOffset(METADATA_LOG);
    for (const { quorum } of this.#cluster.running.values()) {
      if (quorum !== null && quorum.raft.highWatermark > known) return false;
    }
    return true;
  }

  #checkQuorum(running: RunningNode, quorum: MetadataQuorum): void {
    const { nodeId } = running;
    const { leaderEpoch } = quorum.raft;
    const knownEpoch = this.#epochs.get(nodeId) ?? 0;
    if (leaderEpoch < knownEpoch) {
      throw new Violation(`node ${nodeId} was in epoch ${knownEpoch} of the quorum, and is in ${leaderEpoch}`);
    }
    if (leaderEpoch > knownEpoch) this.#epochRises(running, leaderEpoch);
    const where = () => ({ log: METADATA_LOG, name: METADATA_LOG });
    this.#logs.check(running, quorum, where, stateOfQuorum(quorum));
  }

  /** A node with a failing disk may have the new epoch only in memory. It then exits before any other node learns of it. */
  #epochRises({ nodeId, isSick, files }: RunningNode, leaderEpoch: number): void {
    const path = `${this.#cluster.dataPaths[0]}/${METADATA_LOG}/quorum-state`;
    const { leaderEpoch: written } = JSON.parse(String(files.disk.readFile(path))) as { readonly leaderEpoch: number };
    if (written >= leaderEpoch) this.#epochs.set(nodeId, leaderEpoch);
    else if (!isSick)
      throw new Violation(`node ${nodeId} is in epoch ${leaderEpoch} of the quorum, and wrote ${written}`);
  }

  #checkPartition(running: RunningNode, found: Partition): void {
    const { topic, partition } = found;
    const where = () => ({ log: logOf(found), name: `${topic}-${partition}` });
    if (this.#mayLose(topic)) {
      if (found.isLeader) this.#logs.checkLeadership(running, found, where, found.leaderEpoch);
      return;
    }
    if (!this.#logs.check(running, found, where, stateOf(found))) return;
    const committed = this.#metadata.find(found.topicId, partition);
    if (committed !== undefined) this.#inSync.changed(committed);
  }

  /** Whether all replicas are serving, are in sync, and have every record that was ever committed. */
  get isSettled(): boolean {
    if (!this.#cluster.isWhole || !this.isInSync) return false;
    return this.partitions.every(({ topic, partition, log, state }) => {
      const committedEndOffset = this.#mayLose(topic) ? 0 : this.committedEndOffset(log);
      return (
        state.isr.length === state.replicas.length &&
        state.replicas.every((replica) => {
          const found = this.#cluster.running.get(replica)?.broker?.partitions.find(topic, partition);
          if (found === undefined || typeof found === 'string') return false;
          return found.highWatermark === found.log.logEndOffset && found.highWatermark >= committedEndOffset;
        })
      );
    });
  }

  /** Whether the latest metadata image has a full ISR for every partition that must not lose records. */
  get isInSync(): boolean {
    this.#readImage();
    return this.#isInSync;
  }

  /** The partitions in the latest metadata image. */
  get partitions(): readonly ExistingPartition[] {
    this.#readImage();
    return this.#partitions;
  }

  #readImage(): void {
    const image = this.#newestImage;
    if (image === this.#image) return;
    this.#image = image;
    const partitions = image === null ? [] : partitionsOf(image);
    this.#partitions = partitions;
    this.#isInSync =
      partitions.some(({ topic }) => topic === TOPIC) &&
      partitions.every(({ topic, state }) => topic === LOSSY_TOPIC || state.isr.length === state.replicas.length);
  }

  /** Describes the state of each partition. */
  get states(): string {
    return this.partitions
      .map(({ log, state: { leader, leaderEpoch, replicas, isr, elr, lastKnownElr } }) => {
        return `${log} led by ${leader} in epoch ${leaderEpoch}, replicas ${replicas}, ISR ${isr}, ELR ${elr} (last known ${lastKnownElr})`;
      })
      .join('; ');
  }

  get #newestImage(): MetadataImage | null {
    let newest: MetadataImage | null = null;
    for (const { quorum } of this.#cluster.running.values()) {
      if (quorum !== null && (newest === null || quorum.image.highestOffset > newest.highestOffset))
        newest = quorum.image;
    }
    return newest;
  }

  /** Must be called at the end, after all logs have been read. Throws a Violation. */
  checkHistory(): void {
    const { partitions } = this;
    checkNothingLost(this.#history, partitions);
    checkTransactions(this.#history);
    checkAgreement(this.#cluster, partitions);
    checkVoters(this.#cluster, this.#voters.voters);
  }

  #newlyCommitted(log: string, batch: Buffer): void {
    const attributes = header.attributes(batch, 0);
    if (header.isControl(attributes)) {
      if (log === METADATA_LOG) this.#voters.read(readRecords(batch));
      return;
    }
    if (log === METADATA_LOG) {
      for (const { value } of readRecords(batch)) if (value !== null) this.#metadata.read(value);
    } else if (log.startsWith(OFFSETS_TOPIC) && !header.isTransactional(attributes)) {
      for (const { key, value } of readRecords(batch)) {
        this.#committedOffset(key, value);
        this.#group.read(key, value);
      }
    } else if (log.startsWith(TRANSACTIONS_TOPIC)) {
      for (const { key, value } of readRecords(batch)) this.transactions.read(key!, value);
    }
  }

  #committedOffset(key: Buffer | null, value: Buffer | null): void {
    if (key === null || value === null || readCoordinatorKeyType(key) !== offsetCommitKey.apiKey) return;
    const { group, topic, partition } = decodeCoordinatorKey(offsetCommitKey, key);
    if (topic !== TOPIC) return;
    const name = `${group}/${partition}`;
    const offsets = this.#offsets.get(name) ?? new Set();
    this.#offsets.set(name, offsets.add(Number(decodeCoordinatorValue(offsetCommitValue, value).value.offset)));
  }

  #checkCommits(): void {
    const { commits } = this.#history;
    for (; this.#commitCount < commits.length; this.#commitCount++) {
      const { group, partition, offset } = commits[this.#commitCount]!;
      if (this.#offsets.get(`${group}/${partition}`)?.has(offset) === true) continue;
      throw new Violation(`group ${group} has an acknowledged offset ${offset} for ${partition} that is not committed`);
    }
  }

  #checkAcknowledged(): void {
    const { acknowledged } = this.#history;
    for (; this.#acknowledgedCount < acknowledged.length; this.#acknowledgedCount++) {
      const { log, offset, value } = acknowledged[this.#acknowledgedCount]!;
      // Batches of this topic are not tracked, because it may lose them.
      if (isLossy(log)) continue;
      const found = this.#logs.valueAt(log, offset);
      if (found !== value) {
        throw new Violation(`${value} is acknowledged at ${log}@${offset}, where ${found ?? 'nothing'} is committed`);
      }
    }
  }
}

function stateOfQuorum({ raft }: MetadataQuorum): LogState {
  return { leads: raft.state === 'leader', leaderEpoch: raft.leaderEpoch, highWatermark: raft.highWatermark };
}

function stateOf({ isLeader, leaderEpoch, highWatermark, log }: Partition): LogState {
  return { leads: isLeader, leaderEpoch, highWatermark, logStartOffset: log.logStartOffset };
}
