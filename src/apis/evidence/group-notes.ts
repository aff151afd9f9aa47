/** Notes what the clients of each group have told its coordinator, and who has logged in, for `explain`. The notes outlive the clients. */
import { fieldText, TEXT_LENGTH_MAX } from '../../base/event-log.ts';
import type { TopicPartition } from '../../base/topic-partition.ts';
import type { TopicImage } from '../../metadata/metadata-image.ts';
import type { ConnectionFate } from '../../wire/connection-context.ts';
import type { ErrorName } from '../../wire/errors.ts';
import type { RequestContext } from '../handler.ts';
import { memberKey } from '../pipeline/client-presence.ts';
import { addBounded, isNoted, type NotedClient, notedClient, readerKey } from './noted-client.ts';
import { SelfAssignments } from './self-assignments.ts';

export const CLAIMS_MAX = 10_000;
const MEMBERS_MAX = 1000;
const CONNECTIONS_PER_CLAIM_MAX = 4;

/**
 * A client has looked up or committed a group's offset of a partition, so its fetches there may be that group's. This
 * also covers consumers that assign their own partitions. An offset is -1 and a time is 0 until there is one.
 */
export interface Claim {
  readonly group: string;
  readonly client: NotedClient;
  readonly topic: string;
  readonly topicId: string;
  readonly partition: number;
  /** Whether a reset has kept it. It then also applies to a later topic of the same name. */
  isKept?: boolean;
  readonly firstMs: number;
  lastMs: number;
  fates: ConnectionFate[];
  /** The result of the latest lookup, and when it first had that result. */
  foundOffset: number;
  foundMs: number;
  /** The lookups between these two times found no offset. */
  noOffsetFromMs: number;
  noOffsetUntilMs: number;
  committedOffset: number;
  /** The offset of the first commit since the latest reset. */
  firstCommittedOffset?: number | undefined;
  /** By how much a later commit last changed the offset. */
  step?: number | undefined;
  /** When a commit last succeeded, even if it repeated the offset. */
  committedMs: number;
  /** When a commit last changed the offset. */
  progressMs: number;
  /** The connection of the first such commit. It ends with the first run that committed. */
  firstProgressFate?: ConnectionFate | undefined;
  /** The error of the latest lookup or commit, and when it began. */
  error: ErrorName;
  errorMs: number;
}

export interface MemberNote {
  readonly group: string;
  /** It is empty for a client that has only looked for the coordinator. Its `topics` are those that it did not find. */
  readonly memberId: string;
  readonly client: NotedClient;
  readonly firstMs: number;
  lastMs: number;
  connectionId: string;
  fate: ConnectionFate;
  assignor: string | null;
  /** Most libraries send their poll interval as the rebalance timeout. */
  pollIntervalMs: number;
  joinedMs: number;
  assignedMs: number;
  /** Whether a heartbeat has reported a rebalance that the member has not joined yet. */
  mustRejoin?: boolean;
  /** Null if the subscription is unknown, too long or a pattern. */
  topics: readonly string[] | null;
  /** The connection that asked for the missing `topics` together with others, as a subscription does, and a check does not. */
  topicsFate?: ConnectionFate | undefined;
  /** The subscribed topics of which it has ever held a partition. */
  heldTopics: readonly string[];
  /** The partitions whose offsets one connection has looked up, although they did not exist. */
  missing?: { readonly partitions: readonly TopicPartition[]; readonly fate: ConnectionFate };
}

/** The broker has started a share group at the end of a partition. */
export interface ShareStart {
  readonly groupId: string;
  readonly topicId: string;
  readonly partition: number;
  readonly offset: number;
}

/** The latest commit of a client that is no member. It is a seek, unless that client reads the partition itself. */
export interface OutsideCommit {
  readonly group: string;
  readonly topicId: string;
  readonly partition: number;
  readonly client: NotedClient;
  readonly timeMs: number;
}

/** The latest new connection of a client that got metadata, which shows that its protocol and credentials were accepted. */
export interface Login extends NotedClient {
  readonly firstMs: number;
  readonly timeMs: number;
}

export interface LiveMember {
  readonly groupId: string;
  readonly memberId: string;
  readonly clientId: string;
}

/** The fields of a claim whose client has looked up no offset, has yet to commit, and has had no error. */
const WITHOUT_RESULTS = {
  firstCommittedOffset: undefined,
  step: undefined,
  foundOffset: -1,
  foundMs: 0,
  noOffsetFromMs: 0,
  noOffsetUntilMs: 0,
  error: 'NONE',
  errorMs: 0,
} as const;

export class GroupNotes {
  readonly claims = new Map<string, Claim>();
  readonly members = new Map<string, MemberNote>();
  readonly selfAssignments = new SelfAssignments();
  readonly shareStarts = new Map<string, ShareStart>();
  readonly outsideCommits = new Map<string, OutsideCommit>();
  /** When a client last deleted each group. Its notes stay, so that its fetches do not look like those without a group. */
  readonly deletions = new Map<string, number>();
  readonly logins = new Map<string, Login>();
  /** When `explain` first saw a share group at an offset of a partition. */
  readonly shareOffsets = new Map<string, number>();
  /** When a producer first initialized each transactional ID. */
  readonly transactionalIds = new Map<string, number>();
  /** The findings that the log has shown. */
  readonly logged = new Map<string, true>();
  readonly #softwareNames = new Map<string, string>();
  readonly #loggedIn = new WeakSet<ConnectionFate>();
  onActivity: (() => void) | null = null;

  /**
   * A member that survives a reset neither joins nor looks up its offsets again, so its note and its claims stay. An open
   * connection is not enough, because the notes of a shared admin client would then outlive every reset.
   */
  reset(live: readonly LiveMember[]): void {
    const { shareStarts, outsideCommits, deletions, logins, transactionalIds, logged } = this;
    for (const notes of [shareStarts, outsideCommits, deletions, logins, transactionalIds, logged]) notes.clear();
    this.selfAssignments.forgetFormer();

    const members = new Set(live.map(({ groupId, memberId }) => memberKey(groupId, memberId)));
    for (const key of this.members.keys()) if (!members.has(key)) this.members.delete(key);

    const clients = new Set(live.map(({ groupId, clientId }) => memberKey(groupId, fieldText(clientId))));
    const seen = new Set<string>();
    for (const [key, claim] of [...this.claims].reverse()) {
      const { group, client, topic, partition, fates } = claim;
      const isLive = clients.has(memberKey(group, client.clientId)) && fates.some(({ closedBy }) => closedBy === null);
      // A topic that each test creates again leaves a claim each time, of which the latest is enough.
      const name = memberKey(group, readerKey(client, topic, partition));
      // The offset that it once found would make the records that it has read since then look lost or skipped.
      if (isLive && !seen.has(name)) Object.assign(claim, WITHOUT_RESULTS, { isKept: true });
      else this.claims.delete(key);
      if (isLive) seen.add(name);
    }
  }

  deleted({ receivedAtMs }: RequestContext, group: string): void {
    this.selfAssignments.forgetFormer(group);
    if (group.length <= TEXT_LENGTH_MAX) addBounded(this.deletions, group, receivedAtMs, MEMBERS_MAX);
  }

  committedFromOutside(context: RequestContext, group: string, { topicId }: TopicImage, partition: number): void {
    if (group.length > TEXT_LENGTH_MAX) return;
    const commit = { group, topicId, partition, client: notedClient(context), timeMs: context.receivedAtMs };
    const key = `${topicId} ${partition} ${group}`;
    if (this.outsideCommits.has(key)) this.outsideCommits.set(key, commit);
    else addBounded(this.outsideCommits, key, commit, CLAIMS_MAX);
  }

  /** @platformatic/kafka reports its name only on its first connection. */
  introduced(context: RequestContext): void {
    const { clientId, host, softwareName } = notedClient(context);
    addBounded(this.#softwareNames, `${host} ${clientId}`, softwareName, MEMBERS_MAX);
  }

  gotMetadata(context: RequestContext): void {
    const { fate } = context.connection;
    if (fate === undefined || this.#loggedIn.has(fate)) return;
    this.#loggedIn.add(fate);
    const [client, timeMs] = [notedClient(context), context.receivedAtMs];
    const key = `${client.host} ${client.principal} ${client.clientId}`;
    addBounded(this.logins, key, { ...client, firstMs: this.logins.get(key)?.firstMs ?? timeMs, timeMs }, MEMBERS_MAX);
  }

  initialized({ receivedAtMs }: RequestContext, transactionalId: string): void {
    if (transactionalId.length > TEXT_LENGTH_MAX || this.transactionalIds.has(transactionalId)) return;
    addBounded(this.transactionalIds, transactionalId, receivedAtMs, MEMBERS_MAX);
  }

  claimOf(context: RequestContext, group: string, { name, topicId }: TopicImage, partition: number): Claim | undefined {
    if (!this.#admits(context, group)) return undefined;
    const client = notedClient(context);
    const key = `${group.length} ${group} ${readerKey(client, topicId, partition)}`;
    const claim =
      this.claims.get(key) ??
      addBounded(
        this.claims,
        key,
        {
          group,
          client,
          topic: name,
          topicId,
          partition,
          firstMs: context.receivedAtMs,
          lastMs: 0,
          fates: [],
          committedOffset: -1,
          committedMs: 0,
          progressMs: 0,
          ...WITHOUT_RESULTS,
        },
        CLAIMS_MAX,
      );
    this.#forgetOutdated(claim);
    const fate = context.connection.fate!;
    if (!claim.fates.includes(fate)) {
      claim.fates = [...claim.fates.filter(({ closedBy }) => closedBy === null), fate].slice(
        -CONNECTIONS_PER_CLAIM_MAX,
      );
    }
    claim.lastMs = context.receivedAtMs;
    return claim;
  }

  memberOf(context: RequestContext, group: string, memberId: string): MemberNote | undefined {
    if (memberId.length > TEXT_LENGTH_MAX || !this.#admits(context, group)) return undefined;
    const seen = {
      lastMs: context.receivedAtMs,
      connectionId: context.connection.connectionId,
      fate: context.connection.fate!,
    };
    const key = memberKey(group, memberId || (context.clientId ?? ''));
    const known = this.members.get(key);
    if (known !== undefined) return Object.assign(known, seen);
    const client = notedClient(context);
    const softwareName =
      client.softwareName === 'unknown' && this.#softwareNames.get(`${client.host} ${client.clientId}`);
    return addBounded(
      this.members,
      key,
      {
        group,
        memberId,
        client: softwareName ? { ...client, softwareName } : client,
        firstMs: seen.lastMs,
        ...seen,
        assignor: null,
        pollIntervalMs: 0,
        joinedMs: 0,
        assignedMs: 0,
        topics: null,
        heldTopics: [],
      },
      MEMBERS_MAX,
    );
  }

  shareLoaded(start: ShareStart, isAtLatest: boolean): void {
    if (start.groupId.length > TEXT_LENGTH_MAX) return;
    const key = `${start.topicId} ${start.partition} ${start.groupId}`;
    if (isAtLatest) addBounded(this.shareStarts, key, start, CLAIMS_MAX);
    else if (start.offset < (this.shareStarts.get(key)?.offset ?? 0)) this.shareStarts.delete(key);
  }

  /** After a seek or a deletion of the group, a commit is progress even if it repeats the client's last one. */
  #forgetOutdated(claim: Claim): void {
    const { group, topicId, partition, lastMs, committedMs } = claim;
    if (lastMs <= (this.deletions.get(group) ?? -1))
      Object.assign(claim, WITHOUT_RESULTS, { committedOffset: -1, committedMs: 0, progressMs: 0 });
    else if (committedMs < (this.outsideCommits.get(`${topicId} ${partition} ${group}`)?.timeMs ?? 0))
      Object.assign(claim, { committedOffset: -1, firstCommittedOffset: undefined });
  }

  /** A shortened group ID could not be authorized. */
  #admits(context: RequestContext, group: string): boolean {
    if (group === '' || group.length > TEXT_LENGTH_MAX || !isNoted(context)) return false;
    this.onActivity?.();
    return true;
  }
}
