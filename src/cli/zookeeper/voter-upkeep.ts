/** Reads the state of a member's quorum, and makes the voter changes that `nextVoterChange` asks for. */
import { errorMessage } from '../../base/error-text.ts';
import type { Logger } from '../../base/logger.ts';
import { sleep } from '../../base/sleep.ts';
import { systemClock, systemTimer } from '../../base/system.ts';
import type { Uuid } from '../../base/uuid.ts';
import type { Endpoint } from '../../config/listeners.ts';
import {
  GONE_AFTER_MS,
  nextVoterChange,
  type QuorumFacts,
  type Replica,
  type VoterChange,
} from '../../membership/voter-rules.ts';
import { acceptsConnections } from '../../net/text-sockets.ts';
import type { MetadataQuorum } from '../../quorum/metadata-quorum.ts';
import type { ReplicaView } from '../../raft/quorum-view.ts';
import { SUPPORTED_KRAFT_VERSIONS } from '../../raft/voter-set.ts';
import type { Member } from './membership.ts';

const CHECK_MS = 200;

interface KeyedReplica extends Replica {
  readonly directoryId: Uuid;
}

export interface UpkeepOptions {
  /** Returns the member, updated with the quorum's current voters. */
  member(): Member;
  readonly logger: Logger;
}

export class VoterUpkeep {
  readonly #quorum: MetadataQuorum;
  readonly #options: UpkeepOptions;
  #leadership = { leaderEpoch: -1, sinceMs: 0 };

  constructor(quorum: MetadataQuorum, options: UpkeepOptions) {
    this.#quorum = quorum;
    this.#options = options;
  }

  /** Resolves when the quorum has stopped. */
  async run(): Promise<void> {
    const { raft } = this.#quorum;
    while (!raft.isStopped) {
      const hasChanged = await this.#check().catch((error: unknown) => {
        this.#options.logger.debug('the voter change failed; retrying', { error: errorMessage(error) });
      });
      if (!hasChanged) await sleep(systemTimer, CHECK_MS);
    }
  }

  /** Resolves with true if this node is the leader and has committed a change, which another may have to follow. */
  async #check(): Promise<boolean> {
    const proposal = this.#facts();
    if (proposal === null || nextVoterChange(proposal) === null) return false;
    // A candidate that the leader cannot reach would leave the quorum at two voters.
    const ids = proposal.candidates.filter(({ silentMs }) => silentMs < GONE_AFTER_MS).map(({ nodeId }) => nodeId);
    const isReached = await Promise.all(ids.map((id) => acceptsConnections(this.#controllerOf(id)!, systemTimer)));
    const facts = this.#facts();
    if (facts === null) return false;
    const candidates = facts.candidates.filter(({ nodeId }) => isReached[ids.indexOf(nodeId)]);
    const change = nextVoterChange({ ...facts, candidates });
    if (change === null) return false;
    await this.#apply(change);
    return this.#quorum.raft.state === 'leader';
  }

  /** Rejects if the leader does not make the change. */
  async #apply({ kind, replica: { nodeId, directoryId } }: VoterChange<KeyedReplica>): Promise<void> {
    const { raft, controllerListenerName: name } = this.#quorum;
    const key = { replicaId: nodeId, directoryId };
    const controller = this.#controllerOf(nodeId);
    const endpoints = controller === null ? [] : [{ name, ...controller }];
    const voter = { voterId: nodeId, directoryId, endpoints, kraftVersions: SUPPORTED_KRAFT_VERSIONS };
    const { error, message } = await (kind === 'add'
      ? raft.voterChanges.add(voter, { timeoutMs: raft.options.requestTimeoutMs, ackWhenCommitted: true })
      : raft.voterChanges.remove(key));
    if (error !== 'NONE') throw new Error(message ?? error);
    this.#options.logger.info(kind === 'add' ? 'added a voter to the quorum' : 'removed a voter from the quorum', {
      nodeId,
    });
  }

  #controllerOf(nodeId: number): Endpoint | null {
    const member = this.#options.member();
    return [member, ...member.peers].find((each) => each.nodeId === nodeId)?.controller ?? null;
  }

  /** Returns null unless this node leads. */
  #facts(): QuorumFacts<KeyedReplica> | null {
    // This call also stores and announces a change of the voters, so followers make it too.
    const { nodeId } = this.#options.member();
    const view = this.#quorum.raft.describe();
    if (view === null) return null;
    const { leaderEpoch } = view;
    if (leaderEpoch !== this.#leadership.leaderEpoch) {
      this.#leadership = { leaderEpoch, sinceMs: systemClock.monotonicMs() };
    }
    const [nowMs, ledMs] = [systemClock.nowMs(), systemClock.monotonicMs() - this.#leadership.sinceMs];
    const replicaOf = ({ replica: { replicaId, directoryId }, lastFetchTimestampMs }: ReplicaView): KeyedReplica => ({
      nodeId: replicaId,
      directoryId,
      silentMs: lastFetchTimestampMs < 0 ? ledMs : nowMs - lastFetchTimestampMs,
    });
    const candidates = view.observers
      .filter(({ lastCaughtUpTimestampMs }) => nowMs - lastCaughtUpTimestampMs < GONE_AFTER_MS)
      .map(replicaOf)
      .filter((each) => each.nodeId !== nodeId && this.#controllerOf(each.nodeId) !== null)
      .sort((a, b) => a.silentMs - b.silentMs);
    return { leaderId: nodeId, voters: view.voters.map(replicaOf), candidates };
  }
}
