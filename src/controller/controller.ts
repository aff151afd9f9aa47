/**
 * The controller's interface to the rest of the node. A command's promise resolves when its records are committed and
 * the metadata image that contains them is published, so the caller sees the effect of its own command.
 *
 *     standby  --activate(leaderEpoch)-->  active  --deactivate-->  standby
 *
 * A standby controller receives committed batches through `replayCommitted`. The active controller handles a command,
 * replays its records and appends them without awaiting in between. Commands therefore see each other's effects before
 * the commit, and many can share one fsync. If the log rejects an append, the state reverts to the last accepted batch.
 *
 * A command that produces thousands of records is time-sliced. Other commands wait until its records are appended, so
 * the state does not change while it runs. If the records must be atomic, their batch is built over several event-loop
 * iterations and then appended whole. Nothing is appended if another controller has become active meanwhile. If the
 * records may be split, one batch is appended per event-loop iteration.
 */
import { assert } from '../base/assert.ts';
import type { Clock } from '../base/clock.ts';
import type { BrokerEpoch, LeaderEpoch, Offset } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import type { Random } from '../base/random.ts';
import { runTimeSliced, runToCompletion, type SliceBudget, type Steps } from '../base/steps.ts';
import { randomUuid, type Uuid } from '../base/uuid.ts';
import type { AclBinding, AclFilter } from '../metadata/acl-binding.ts';
import { KRAFT_VERSION } from '../metadata/features.ts';
import type { CommittedBatch, MetadataSnapshot } from '../metadata/metadata-loader.ts';
import { KafkaError } from '../wire/errors.ts';
import type { DeleteAclsResult } from './acl-control.ts';
import type { BrokerRegistration, ControllerRegistration } from './broker-control.ts';
import { BrokerSessions } from './broker-sessions.ts';
import type {
  AlterConfigsResult,
  BrokerHeartbeatReply,
  BrokerOfEpoch,
  CommandKind,
  CommandOf,
  CommandTable,
  ResponseOf,
} from './commands.ts';
import type { ConfigRules, ControllerSettings } from './config-rules.ts';
import {
  type ControlFailure,
  type ControlRecord,
  type ControlResult,
  OperationTooLargeError,
  RECORDS_PER_BATCH_MAX,
} from './control-record.ts';
import { ControllerMachine } from './controller-machine.ts';
import type { BestReplicaOf, RecoveredLeader } from './leader-control.ts';
import type { MetadataLog, PreparedMetadata } from './metadata-log.ts';
import type { MutationQuota } from './mutation-quota.ts';
import type { Policies } from './policies.ts';
import { type ProducerIdBlock, producerIdOfTime } from './producer-id-control.ts';
import type { AlterClientQuotasResult, ClientQuotaAlteration } from './quota-control.ts';
import type { RepeatableTopicIds } from './repeatable-topic-ids.ts';
import type { ScramAlterations } from './scram-control.ts';
import type { NewToken, TokenExpiryChange, TokenResult } from './token-control.ts';
import type { CreatableTopic, CreatableTopicResult, CreatePartitionsTopic } from './topic-control.ts';

export interface ControllerOptions {
  readonly nodeId: number;
  readonly clusterId: string;
  readonly log: MetadataLog;
  readonly clock: Clock;
  /** The time budget for commands that produce thousands of records. */
  readonly timeBudget: SliceBudget;
  readonly random: Random;
  /** If this is absent, all topic ids are random. */
  readonly topicIds?: RepeatableTopicIds | undefined;
  /** Whether producer ids follow the clock, so that no earlier data has used them. Otherwise they count from 0. */
  readonly hasTimeBasedProducerIds?: boolean | undefined;
  readonly logger: Logger;
  /** `broker.session.timeout.ms` */
  readonly brokerSessionTimeoutMs: number;
  /** Whether a killed broker keeps its partitions and its id until its session expires, as in Apache Kafka. */
  readonly awaitsSessionExpiry?: boolean | undefined;
  /** Whether the given broker incarnation has an open connection to this controller, and so may be alive. */
  readonly isBrokerConnected: (broker: BrokerOfEpoch) => boolean;
  /** An administrator's unclean election uses the evidence of unclean recovery. */
  readonly bestReplicaOf?: BestReplicaOf | undefined;
  readonly rules: ConfigRules;
  readonly policies: Policies;
  readonly settings: () => ControllerSettings;
  /** The encoded records of `bootstrap.checkpoint`, which are written first to an empty log. */
  readonly bootstrapRecords: readonly Buffer[];
}

/**
 * The threshold for time-slicing an append. A command with at most this many records is appended in the same event-loop
 * iteration in which it was handled.
 */
const RECORDS_PER_ITERATION_MAX = 1000;
/** An unlimited mutation quota, for changes that the broker makes on its own behalf. */
const noQuota: MutationQuota = { take: () => true };

/** Hooks that run synchronously around the append of a command's records. */
interface AroundAppend<Response> {
  readonly before?: (response: Response) => void;
  /** Runs after the records have been appended and replayed. */
  readonly after?: () => void;
}

interface Waiting {
  readonly lastOffset: Offset;
  readonly resolve: () => void;
  readonly reject: (error: Error) => void;
}

export class Controller {
  readonly #options: ControllerOptions;
  readonly #sessions: BrokerSessions;
  #machine: ControllerMachine;
  /** Null while this controller is a standby. */
  #leaderEpoch: LeaderEpoch | null = null;
  /** The last offset in the published metadata image. */
  #publishedOffset: Offset = -1;
  /** The commands that wait for their records to be published, in order of `lastOffset`. */
  #waiting: Waiting[] = [];
  /**
   * Resolves when the current time-sliced command has appended its records or has failed. It is null if no such command
   * is running.
   */
  #handling: Promise<void> | null = null;

  constructor(options: ControllerOptions) {
    this.#options = options;
    this.#sessions = new BrokerSessions(options.brokerSessionTimeoutMs);
    this.#machine = this.#newMachine();
  }

  get active(): boolean {
    return this.#leaderEpoch !== null;
  }

  /** Read-only access for unclean recovery, tests and status pages. */
  get machine(): ControllerMachine {
    return this.#machine;
  }

  // ---- called by the metadata quorum

  /** Called when the records that this controller appended are committed up to `lastOffset`. */
  committed(lastOffset: Offset): void {
    this.#machine.forgetBelow(lastOffset + 1);
  }

  /**
   * Replays a committed batch that another leader wrote or that was read at startup. The controller must not be
   * activated until the promise resolves.
   */
  async replayCommitted(batch: CommittedBatch): Promise<void> {
    const { timeBudget } = this.#options;
    let offset = batch.baseOffset;
    for (const record of batch.records) {
      if (timeBudget.isSpent()) await timeBudget.nextIteration();
      assert(!this.active, 'only a standby controller replays committed batches');
      this.#machine.replay(record, offset);
      offset++;
    }
    this.#machine.forgetBelow(batch.lastOffset + 1);
  }

  /** Replaces the state with a snapshot. The controller must not be activated until the promise resolves. */
  async loadSnapshot(snapshot: MetadataSnapshot): Promise<void> {
    const { timeBudget } = this.#options;
    this.#machine = this.#newMachine();
    for (const record of snapshot.records) {
      if (timeBudget.isSpent()) await timeBudget.nextIteration();
      assert(!this.active, 'only a standby controller loads a snapshot');
      this.#machine.replay(record, snapshot.lastContainedOffset);
    }
  }

  /**
   * Called when this node leads the quorum and has replayed all committed records. Resolves when the activation records
   * are published.
   */
  async activate(leaderEpoch: LeaderEpoch): Promise<void> {
    assert(!this.active, 'activated twice');
    this.#leaderEpoch = leaderEpoch;
    this.#machine.takeSnapshot(this.#options.log.endOffset);
    this.restartSessions();
    const records = this.#machine.activationRecords(this.#options.bootstrapRecords);
    if (records.length > 0) {
      this.#options.logger.debug('controller activated; writing activation records', { records: records.length });
      await runToCompletion(this.#appendSteps({ records, append: 'atomic', response: null }, {})).published;
    }
  }

  /**
   * Called when this node stops leading the quorum. Reverts the state to `replayedEndOffset`, the end of the last batch
   * that was passed to `replayCommitted`. Later records may never be committed. If they are committed, they are
   * delivered through `replayCommitted`.
   */
  deactivate(replayedEndOffset: Offset): void {
    if (!this.active) return;
    this.#leaderEpoch = null;
    this.#machine.revertTo(replayedEndOffset);
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { reject } of waiting) reject(notController());
  }

  /** Called when the image up to `lastOffset` has been published and its listeners have run. */
  published(lastOffset: Offset): void {
    this.#publishedOffset = lastOffset;
    let count = 0;
    while (count < this.#waiting.length && this.#waiting[count]!.lastOffset <= lastOffset) count++;
    for (const { resolve } of this.#waiting.splice(0, count)) resolve();
  }

  // ---- commands

  /** Returns one result per topic, in the order of `topics`. */
  async createTopics(command: {
    readonly topics: readonly CreatableTopic[];
    readonly validateOnly: boolean;
    readonly mutationQuota?: MutationQuota;
  }): Promise<readonly CreatableTopicResult[]> {
    const { topics, validateOnly, mutationQuota = noQuota } = command;
    const randomValues = {
      topicIds: topics.map(({ name }) => this.#options.topicIds?.of(name) ?? randomUuid(this.#options.random)),
      placementStart: this.#placementSeed(),
    };
    return this.#run({ kind: 'createTopics', topics, validateOnly, randomValues, mutationQuota });
  }

  /** Returns one result per topic id. The result is NONE if the topic was deleted. */
  async deleteTopics(command: {
    readonly topicIds: readonly Uuid[];
    readonly mutationQuota?: MutationQuota;
  }): Promise<ReadonlyMap<Uuid, ControlFailure>> {
    const { topicIds, mutationQuota = noQuota } = command;
    this.#options.topicIds?.deleting(topicIds);
    return this.#run({ kind: 'deleteTopics', topicIds, mutationQuota });
  }

  /** Returns one result per topic name. */
  async createPartitions(command: {
    readonly topics: readonly CreatePartitionsTopic[];
    readonly validateOnly: boolean;
    readonly mutationQuota?: MutationQuota;
  }): Promise<ReadonlyMap<string, ControlFailure>> {
    const { topics, validateOnly, mutationQuota = noQuota } = command;
    return this.#run({
      kind: 'createPartitions',
      topics,
      validateOnly,
      placementStart: this.#placementSeed(),
      mutationQuota,
    });
  }

  /** Returns one result per resource, in order. */
  async incrementalAlterConfigs(
    resources: CommandTable['incrementalAlterConfigs']['command']['resources'],
    options: { readonly validateOnly: boolean },
  ): Promise<readonly AlterConfigsResult[]> {
    return this.#run({ kind: 'incrementalAlterConfigs', resources, validateOnly: options.validateOnly });
  }

  /** Returns one result per resource, in order. */
  async alterConfigs(
    resources: CommandTable['alterConfigs']['command']['resources'],
    options: { readonly validateOnly: boolean },
  ): Promise<readonly AlterConfigsResult[]> {
    return this.#run({ kind: 'alterConfigs', resources, validateOnly: options.validateOnly });
  }

  /** Returns one result per quota entity. */
  async alterClientQuotas(
    entries: readonly ClientQuotaAlteration[],
    options: { readonly unknownHosts: ReadonlySet<string>; readonly validateOnly: boolean },
  ): Promise<readonly AlterClientQuotasResult[]> {
    if (entries.length === 0) return [];
    return this.#run({ kind: 'alterClientQuotas', entries, ...options });
  }

  /** Returns one result per user. */
  async alterScramCredentials({
    deletions,
    upsertions,
  }: ScramAlterations): Promise<ReadonlyMap<string, ControlFailure>> {
    return this.#run({ kind: 'alterScramCredentials', deletions, upsertions });
  }

  async createToken(token: NewToken): Promise<TokenResult> {
    const { random, clock } = this.#options;
    return this.#run({ kind: 'createToken', ...token, tokenId: randomUuid(random), nowMs: clock.nowMs() });
  }

  async changeTokenExpiry(change: TokenExpiryChange): Promise<TokenResult> {
    return this.#run({ kind: 'changeTokenExpiry', ...change, nowMs: this.#options.clock.nowMs() });
  }

  /** Returns one result per ACL, in order. */
  async createAcls(acls: readonly AclBinding[]): Promise<readonly ControlFailure[]> {
    return this.#run({ kind: 'createAcls', acls, newId: () => randomUuid(this.#options.random) });
  }

  /** Returns one result per filter, in order. */
  async deleteAcls(filters: readonly AclFilter[]): Promise<readonly DeleteAclsResult[]> {
    return this.#run({ kind: 'deleteAcls', filters });
  }

  async allocateProducerIds(broker: BrokerOfEpoch): Promise<ProducerIdBlock | ControlFailure> {
    const { hasTimeBasedProducerIds, clock } = this.#options;
    const producerIdMin = hasTimeBasedProducerIds ? producerIdOfTime(clock.nowMs()) : 0;
    return this.#run({ kind: 'allocateProducerIds', ...broker, producerIdMin });
  }

  /**
   * Registers a broker. Set `replaces` if the broker's previous incarnation is known to have stopped, for example
   * because it ran in this process. Otherwise the registration is rejected while the previous incarnation still appears
   * to be alive.
   */
  async registerBroker(
    registration: BrokerRegistration,
    options: { readonly replaces: boolean },
  ): Promise<{ readonly brokerEpoch: BrokerEpoch } | ControlFailure> {
    const { brokerId } = registration;
    const response = await this.#run<'registerBroker'>(() => {
      const hasStopped = this.#options.awaitsSessionExpiry
        ? this.#machine.brokers.broker(brokerId)?.brokerEpoch === registration.previousBrokerEpoch
        : options.replaces || this.#hasPreviousIncarnationStopped(registration);
      const hasValidSession = !hasStopped && this.#sessions.isValid(brokerId, this.#nowMs());
      // A broker's epoch is the offset of its registration.
      const newBrokerEpoch: number = this.#options.log.endOffset;
      return { kind: 'registerBroker', registration, newBrokerEpoch, hasValidSession };
    });
    if ('brokerEpoch' in response) this.#sessions.touch({ brokerId, ...response }, this.#nowMs());
    return response;
  }

  /**
   * Whether the broker's previous incarnation has stopped even though its session is still valid. This happens, for
   * example, after all nodes were stopped or killed together. The previous incarnation counts as stopped in two cases:
   *
   * 1. The new incarnation presents the previous broker epoch. A broker saves its epoch only during a clean shutdown.
   * 2. The new incarnation has the same log directories, which a running broker would keep locked. However, the
   *    directories could be copies, so this case applies only if the previous incarnation has not contacted this
   *    controller.
   */
  #hasPreviousIncarnationStopped({ brokerId, previousBrokerEpoch, logDirs }: BrokerRegistration): boolean {
    const previous = this.#machine.brokers.broker(brokerId);
    if (previous === undefined || previous.brokerEpoch === previousBrokerEpoch) return true;
    if (this.#sessions.hadContact(brokerId) || previous.logDirs.length === 0) return false;
    // A newly elected controller may not have received a heartbeat from a live broker yet, so also check whether the
    // previous incarnation has an open connection.
    if (this.#options.isBrokerConnected(previous)) return false;
    return previous.logDirs.every((directoryId) => logDirs.includes(directoryId));
  }

  async registerController(registration: ControllerRegistration): Promise<ControlFailure> {
    return this.#run({ kind: 'registerController', registration });
  }

  async unregisterController(controllerId: number): Promise<ControlFailure> {
    return this.#run({ kind: 'unregisterController', controllerId });
  }

  /**
   * Unfences a broker that is ready, and makes it the leader of the leaderless partitions that it is eligible to lead.
   */
  async unfenceBroker(broker: BrokerOfEpoch & { readonly cordonedLogDirs: readonly Uuid[] }): Promise<ControlFailure> {
    return this.#run({ kind: 'unfenceBroker', ...broker });
  }

  /** Moves leadership away from a broker that wants to stop. Call `fenceBroker` once the broker has stopped serving. */
  async controlledShutdown(broker: BrokerOfEpoch): Promise<ControlFailure> {
    return this.#run({ kind: 'controlledShutdown', ...broker });
  }

  async fenceBroker(broker: BrokerOfEpoch): Promise<ControlFailure> {
    return this.#run({ kind: 'fenceBroker', ...broker });
  }

  /** Renews the broker's session and makes the state transition that the heartbeat requests. */
  async brokerHeartbeat(
    heartbeat: Omit<CommandTable['brokerHeartbeat']['command'], 'othersKnowOfShutdown'>,
  ): Promise<BrokerHeartbeatReply | ControlFailure> {
    const { brokerId, brokerEpoch, currentMetadataOffset } = heartbeat;
    if (!this.active) throw notController();
    const { brokers } = this.#machine;
    const responded =
      brokers.epochProblem(brokerId, brokerEpoch) === null
        ? this.#sessions.heartbeat({ brokerId, brokerEpoch }, this.#nowMs(), currentMetadataOffset)
        : null;
    const reply = await this.#run<'brokerHeartbeat'>(
      () => {
        const othersKnowOfShutdown = this.#sessions.othersKnowOfShutdown(brokerId, (other) => brokers.isActive(other));
        return { kind: 'brokerHeartbeat', ...heartbeat, othersKnowOfShutdown };
      },
      {
        after: () => {
          if (brokers.broker(brokerId)?.inControlledShutdown === true) {
            this.#sessions.beginShutdown(brokerId, this.#options.log.endOffset - 1);
          }
        },
      },
    ).finally(() => responded?.(this.#nowMs()));
    // End the session so that the broker's next incarnation can register without waiting for it to expire.
    if ('shouldShutDown' in reply && reply.shouldShutDown) this.#sessions.endIncarnation({ brokerId, brokerEpoch });
    return reply;
  }

  async unregisterBroker(brokerId: number): Promise<ControlFailure> {
    const response = await this.#run({ kind: 'unregisterBroker', brokerId });
    if (response.error === 'NONE') this.#sessions.end(brokerId);
    return response;
  }

  async alterPartition(
    request: CommandTable['alterPartition']['command'],
  ): Promise<CommandTable['alterPartition']['response']> {
    return this.#run({ kind: 'alterPartition', ...request });
  }

  async electLeaders(
    request: CommandTable['electLeaders']['command'],
  ): Promise<CommandTable['electLeaders']['response']> {
    return this.#run({ kind: 'electLeaders', ...request, bestReplicaOf: this.#options.bestReplicaOf });
  }

  /** Returns the number of leaders that were elected. */
  async electRecoveredLeaders(leaders: readonly RecoveredLeader[]): Promise<number> {
    return this.#run({ kind: 'electRecoveredLeaders', leaders });
  }

  hasSession(brokerId: number): boolean {
    return this.#sessions.isValid(brokerId, this.#nowMs());
  }

  async alterPartitionReassignments(
    request: CommandTable['alterPartitionReassignments']['command'],
  ): Promise<CommandTable['alterPartitionReassignments']['response']> {
    return this.#run({ kind: 'alterPartitionReassignments', ...request });
  }

  async listPartitionReassignments(
    request: CommandTable['listPartitionReassignments']['command'],
  ): Promise<CommandTable['listPartitionReassignments']['response']> {
    return this.#run({ kind: 'listPartitionReassignments', ...request });
  }

  async assignReplicasToDirs(
    request: CommandTable['assignReplicasToDirs']['command'],
  ): Promise<CommandTable['assignReplicasToDirs']['response']> {
    return this.#run({ kind: 'assignReplicasToDirs', ...request });
  }

  async updateFeatures(request: Omit<CommandTable['updateFeatures']['command'], 'kraft'>): Promise<ControlFailure> {
    const { kraft } = this.#options.log;
    const kraftUpdate = request.updates.find(({ name }) => name === KRAFT_VERSION);
    const before = ({ error }: ControlFailure): void => {
      // Append the kraft.version control record now, ahead of the command's metadata records. The response waits for
      // the metadata records to be committed, which implies that the control record is committed too.
      if (error === 'NONE' && !request.validateOnly && kraftUpdate !== undefined) kraft.raise(kraftUpdate.level);
    };
    return this.#run({ kind: 'updateFeatures', ...request, kraft }, { before });
  }

  // ---- called by the periodic tasks

  /**
   * Restarts every broker's session timeout. It is called when this controller becomes active, and when its process
   * resumes after a pause. In both cases, the controller could not receive the heartbeats that live brokers sent.
   */
  restartSessions(): void {
    this.#sessions.restart(this.#machine.brokers.brokers(), this.#nowMs());
  }

  /** Fences one broker whose session has expired. Returns true if there may be more. */
  async fenceStaleBroker(): Promise<boolean> {
    // A time-sliced command may be fencing a broker whose session it has already ended.
    while (this.#handling !== null) await this.#handling;
    if (!this.active) throw notController();
    const nowMs = this.#nowMs();
    for (const broker of this.#machine.brokers.brokers()) {
      const { brokerId, brokerEpoch, fenced } = broker;
      if (fenced || this.#sessions.isValid(brokerId, nowMs)) continue;
      this.#options.logger.warn('fencing a broker whose session has timed out', { brokerId, brokerEpoch });
      this.#sessions.end(brokerId);
      await this.#run({ kind: 'fenceBroker', brokerId, brokerEpoch });
      return true;
    }
    return false;
  }

  /**
   * Fences a broker whose process has exited, without waiting for its session to expire. If the broker turns out to be
   * alive, its next heartbeat unfences it.
   */
  async brokerIsDown({ brokerId, brokerEpoch }: BrokerOfEpoch): Promise<void> {
    if (this.#options.awaitsSessionExpiry) return;
    while (this.#handling !== null) await this.#handling;
    const broker = this.#machine.brokers.broker(brokerId);
    if (!this.active || broker?.brokerEpoch !== brokerEpoch || broker.fenced) return;
    this.#options.logger.warn('fencing a broker whose process has exited', { brokerId, brokerEpoch });
    this.#sessions.end(brokerId);
    await this.#run({ kind: 'fenceBroker', brokerId, brokerEpoch });
  }

  /** Runs one pass of preferred leader elections. Returns true if more may be needed. */
  async balanceLeaders(): Promise<boolean> {
    return this.#run({ kind: 'balanceLeaders' });
  }

  /** Runs one pass of unclean leader elections. Returns true if more may be needed. */
  async electUncleanLeaders(): Promise<boolean> {
    return this.#run({ kind: 'electUncleanLeaders' });
  }

  /** Makes every delegation token older by `durationMs`, and removes those that expire as a result. */
  async ageTokens(durationMs: number): Promise<null> {
    return this.#run({ kind: 'ageTokens', durationMs, nowMs: this.#options.clock.nowMs() });
  }

  /** Removes expired delegation tokens. Returns true if there may be more. */
  async removeExpiredTokens(): Promise<boolean> {
    return this.#run({ kind: 'removeExpiredTokens', nowMs: this.#options.clock.nowMs() });
  }

  /**
   * Appends a NoOpRecord and resolves when the record is published. Callers should await the result before calling
   * again, because a second NoOpRecord is useless while the first is uncommitted.
   */
  async writeNoOp(): Promise<false> {
    return this.#run({ kind: 'writeNoOp' });
  }

  #nowMs(): number {
    return this.#options.clock.monotonicMs();
  }

  #placementSeed(): number {
    return this.#options.random.nextInt(1 << 30);
  }

  #newMachine(): ControllerMachine {
    const { nodeId, clusterId, rules, policies, settings } = this.#options;
    return new ControllerMachine({ nodeId, clusterId, rules, policies, settings });
  }

  async #run<K extends CommandKind>(
    command: CommandOf<K> | (() => CommandOf<K>),
    around: AroundAppend<ResponseOf<K>> = {},
  ): Promise<ResponseOf<K>> {
    while (this.#handling !== null) await this.#handling;
    if (!this.active) throw notController();
    const leaderEpoch = this.#leaderEpoch;
    const steps = this.#commandSteps(this.#machine.steps(typeof command === 'function' ? command() : command), around);
    // Abandon the command if the quorum leader changes, because the state that the command has read may be reverted.
    const isWanted = (): boolean => this.active && this.#leaderEpoch === leaderEpoch;
    const handled = runTimeSliced(steps, this.#options.timeBudget, isWanted);
    const appended = handled instanceof Promise ? await this.#exclusively(handled) : handled;
    if (appended === null) throw notController();
    await appended.published;
    return appended.response;
  }

  /** Blocks other commands until the given command has appended its records or has failed. */
  async #exclusively<T>(handled: Promise<T>): Promise<T> {
    const { promise, resolve: release } = Promise.withResolvers<void>();
    this.#handling = promise;
    try {
      return await handled;
    } finally {
      this.#handling = null;
      release();
    }
  }

  *#commandSteps<R>(
    handling: Steps<ControlResult<R>>,
    around: AroundAppend<R>,
  ): Steps<{ readonly response: R; readonly published: Promise<void> }> {
    let result: ControlResult<R>;
    try {
      result = yield* handling;
    } catch (error) {
      if (error instanceof OperationTooLargeError) throw new KafkaError('POLICY_VIOLATION', error.message);
      throw error;
    }
    const { response, records } = result;
    const steps = this.#appendSteps(result, around);
    if (records.length <= RECORDS_PER_ITERATION_MAX) return { response, ...runToCompletion(steps) };
    yield;
    return { response, ...(yield* steps) };
  }

  /** Replays and appends the records. `published` resolves when the image contains all of them. */
  *#appendSteps<R>(
    { records, append, response }: ControlResult<R>,
    { before, after }: AroundAppend<R>,
  ): Steps<{ readonly published: Promise<void> }> {
    const { log } = this.#options;
    const size = append === 'atomic' ? records.length : RECORDS_PER_BATCH_MAX;
    let start = 0;
    do {
      const batch = records.slice(start, start + size);
      const prepared = batch.length === 0 ? null : yield* log.prepare(batch.map(({ bytes }) => bytes));
      if (batch.length > RECORDS_PER_ITERATION_MAX) yield;
      if (start === 0) before?.(response);
      if (prepared !== null) this.#appendBatch(batch, prepared);
      start += size;
      if (start < records.length) yield;
    } while (start < records.length);
    after?.();
    // Wait even if there are no records, because the response may depend on uncommitted records of earlier commands.
    return { published: this.#untilPublished(log.endOffset - 1) };
  }

  #appendBatch(records: readonly ControlRecord[], prepared: PreparedMetadata): void {
    const { log } = this.#options;
    const leaderEpoch = this.#leaderEpoch;
    assert(leaderEpoch !== null, 'only the active controller appends');
    const baseOffset = log.endOffset;
    this.#machine.takeSnapshot(baseOffset);
    try {
      for (const [index, { record }] of records.entries()) this.#machine.replay(record, baseOffset + index);
      const appended = log.append(prepared, leaderEpoch);
      assert(appended.baseOffset === baseOffset, `appended at ${appended.baseOffset}, replayed at ${baseOffset}`);
      // An append that fails to commit needs no handling here, because the quorum then deactivates this controller, and
      // deactivation fails the commands in `#waiting`. Such failures are routine when a leader stops or is replaced, so
      // they are logged at debug level. A failure of the quorum itself is logged by the code that detects it.
      appended.committed.catch((error: unknown) => {
        this.#options.logger.debug('records were not committed', { baseOffset, error: String(error) });
      });
    } catch (error) {
      this.#machine.revertTo(baseOffset);
      throw error;
    }
  }

  #untilPublished(lastOffset: Offset): Promise<void> {
    if (lastOffset <= this.#publishedOffset) return Promise.resolve();
    return new Promise((resolve, reject) => {
      this.#waiting.push({ lastOffset, resolve, reject });
    });
  }
}

function notController(): KafkaError {
  return new KafkaError('NOT_CONTROLLER', 'This node is not the active controller. Retry the request.');
}
