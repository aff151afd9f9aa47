/** A member of the classic group in which registries elect their writer. */
import { quoted } from '../../../base/phrases.ts';
import { errorName } from '../../../wire/errors.ts';
import { describeGroupsRequest, describeGroupsResponse } from '../../../wire/schema/describe-groups.ts';
import { heartbeatRequest, heartbeatResponse } from '../../../wire/schema/heartbeat.ts';
import { joinGroupRequest, joinGroupResponse } from '../../../wire/schema/join-group.ts';
import { syncGroupRequest, syncGroupResponse } from '../../../wire/schema/sync-group.ts';
import type { ClusterClient } from '../../client/cluster-client.ts';
import { leaveGroup } from '../../client/consumer/classic-member.ts';
import { needsRejoin } from '../../client/consumer/group-member.ts';
import { assertSuccess, isRetriable } from '../../client/request-errors.ts';
import { TestkitError } from '../../public/errors.ts';
import { NotReadyError } from '../host/leader-log.ts';
import {
  type Candidate,
  candidateBytes,
  clashingUrl,
  type Elected,
  elect,
  electedIn,
  NO_WRITER,
  PROTOCOL_NAME,
  PROTOCOL_TYPE,
} from './election-protocol.ts';
import { REQUEST_TIMEOUT_MS } from './schemas-topic.ts';

/** The successor of a killed writer waits this long. It is the least that a broker allows by default. */
const SESSION_TIMEOUT_MS = 6000;
const SESSION_TIMEOUT_MAX_MS = 300_000;
const REBALANCE_TIMEOUT_MS = 60_000;
const JOIN_ADVICE: Readonly<Record<string, string>> = {
  INCONSISTENT_GROUP_PROTOCOL: 'Its members are not schema registries. Use another group.',
  GROUP_ID_NOT_FOUND: 'It is not a group of schema registries. Use another group.',
};

export interface Term extends Elected {
  readonly isOwn: boolean;
}

export class Election {
  readonly #client: ClusterClient;
  readonly #groupId: string;
  readonly #candidate: Candidate;
  #sessionTimeoutMs = SESSION_TIMEOUT_MS;
  #coordinator: number | null = null;
  #memberId = '';
  #generationId = -1;
  /** The writer of the last term, which this member elects again if it leads the group. */
  #writerId: string | null = null;
  /** It is null during a rebalance. */
  #term: Term | null = null;

  /** `client` needs connections of its own, because a JoinGroup request blocks one. */
  constructor(client: ClusterClient, groupId: string, candidate: Candidate) {
    this.#client = client;
    this.#groupId = groupId;
    this.#candidate = candidate;
  }

  /** Sends a heartbeat, or takes part in a rebalance. Calls must not overlap. */
  async keepUp(): Promise<Term> {
    for (;;) {
      try {
        return await (this.#term === null ? this.#atCoordinator((id) => this.#join(id)) : this.confirm());
      } catch (error) {
        if (!(error instanceof RebalanceError)) throw error;
      }
    }
  }

  /** Returns the term after the coordinator has confirmed it, because this process may have been paused. */
  async confirm(): Promise<Term> {
    const term = this.#term;
    if (term === null) throw new RebalanceError(this.#name);
    try {
      await this.#atCoordinator(async (coordinator) => {
        const exchange = { request: heartbeatRequest, response: heartbeatResponse };
        const { body } = await this.#client.send(coordinator, exchange, {
          timeoutMs: REQUEST_TIMEOUT_MS,
          body: this.#identity,
        });
        assertSuccess(`stay in ${this.#name}`, body);
      });
    } catch (error) {
      if (error instanceof RebalanceError && this.#term === term) this.#term = null;
      throw error;
    }
    if (this.#term !== term) throw new RebalanceError(this.#name);
    return term;
  }

  /** `client` must not be the member's own. */
  leave(client: ClusterClient): Promise<void> {
    return leaveGroup(client, this.#identity);
  }

  async #join(coordinator: number): Promise<Term> {
    const timeoutMs = REBALANCE_TIMEOUT_MS + REQUEST_TIMEOUT_MS;
    if (this.#memberId === '') await this.#assertUniqueUrl(coordinator);

    const metadata = candidateBytes(this.#candidate);
    const { body: joined } = await this.#client.send(
      coordinator,
      { request: joinGroupRequest, response: joinGroupResponse },
      {
        timeoutMs,
        body: {
          groupId: this.#groupId,
          memberId: this.#memberId,
          sessionTimeoutMs: this.#sessionTimeoutMs,
          rebalanceTimeoutMs: REBALANCE_TIMEOUT_MS,
          protocolType: PROTOCOL_TYPE,
          protocols: [{ name: PROTOCOL_NAME, metadata }],
        },
      },
    );

    const { errorCode, memberId, members } = joined;
    const error = errorName(errorCode);
    if (error === 'NONE' || error === 'MEMBER_ID_REQUIRED') this.#memberId = memberId;
    if (error === 'UNKNOWN_MEMBER_ID') {
      // The session has expired, so another member may be the writer by now.
      this.#memberId = '';
      this.#writerId = null;
    }
    if (error === 'INVALID_SESSION_TIMEOUT' && this.#sessionTimeoutMs < SESSION_TIMEOUT_MAX_MS) {
      this.#sessionTimeoutMs *= 2;
      throw new RebalanceError(this.#name);
    }
    assertSuccess(`join ${this.#name}`, { errorCode, errorMessage: JOIN_ADVICE[error] ?? null });

    this.#generationId = joined.generationId;
    const assignments = elect(members, this.#writerId);
    const { body: synced } = await this.#client.send(
      coordinator,
      { request: syncGroupRequest, response: syncGroupResponse },
      { timeoutMs, body: { ...this.#identity, protocolType: PROTOCOL_TYPE, protocolName: PROTOCOL_NAME, assignments } },
    );
    assertSuccess(`join ${this.#name}`, synced);

    const named = electedIn(synced.assignment);
    // A read-only instance never writes, whatever the group's leader says of it.
    const elected = named.memberId === memberId && !this.#candidate.isEligible ? NO_WRITER : named;
    this.#writerId = elected.memberId;
    this.#term = { ...elected, isOwn: elected.memberId === memberId };
    return this.#term;
  }

  /** The other member may be a killed predecessor, so the caller waits. JoinGroup reports any error of the group. */
  async #assertUniqueUrl(coordinator: number): Promise<void> {
    const { body } = await this.#client.send(
      coordinator,
      { request: describeGroupsRequest, response: describeGroupsResponse },
      { timeoutMs: REQUEST_TIMEOUT_MS, body: { groups: [this.#groupId] } },
    );
    const members = body.groups.flatMap((group) => group.members);
    const url = clashingUrl(
      this.#candidate,
      members.map(({ memberId, memberMetadata }) => ({ memberId, metadata: memberMetadata })),
    );
    if (url === null) return;
    throw new NotReadyError(
      `The election ${this.#name} already has a member with the URL ${url}, and a duplicate would stop the elections ` +
        "of Confluent's registry. Advertise another host name, or use another port.",
    );
  }

  async #atCoordinator<Result>(send: (coordinator: number) => Promise<Result>): Promise<Result> {
    try {
      this.#coordinator ??= await this.#client.coordinator('group', this.#groupId);
      return await send(this.#coordinator);
    } catch (error) {
      if (needsRejoin(error)) throw new RebalanceError(this.#name);
      if (isRetriable(error)) this.#coordinator = null;
      if (!(error instanceof TestkitError) || error.kafkaError !== 'COORDINATOR_NOT_AVAILABLE') throw error;
      throw new NotReadyError(
        `${error.message} If this lasts, check that offsets.topic.replication.factor is at most the number of brokers.`,
      );
    }
  }

  get #identity() {
    return { groupId: this.#groupId, memberId: this.#memberId, generationId: this.#generationId };
  }

  get #name(): string {
    return `group ${quoted(this.#groupId)}`;
  }
}

class RebalanceError extends NotReadyError {
  constructor(group: string) {
    super(`The registries in ${group} are electing their writer.`);
  }
}
