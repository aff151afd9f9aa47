/** Lists and deletes a streams group (KIP-1071), and defines the rules for committing and expiring its offsets. */
import type { Offset } from '../../../base/flavor.ts';
import type { ErrorName } from '../../../wire/errors.ts';
import type {
  ListedGroup,
  OffsetCommitInput,
  OffsetFetchInput,
  TransactionalOffsetCommitInput,
} from '../group-coordinator.ts';
import { type GroupOperations, type RetentionStart, sinceCommit } from '../group-operations.ts';
import type { GroupRecord } from '../group-records.ts';
import type { StreamsGroup } from './streams-group.ts';
import type { StreamsMember } from './streams-member.ts';
import { taskId } from './tasks.ts';
import { inputTopicsOf, type Topology } from './topology/topology.ts';

/** The first OffsetCommit version whose clients understand STALE_MEMBER_EPOCH. */
const FIRST_VERSION_WITH_MEMBER_EPOCH = 9;

export class StreamsGroupOperations implements GroupOperations {
  readonly hasOffsets = true;
  readonly #group: StreamsGroup;

  constructor(group: StreamsGroup) {
    this.#group = group;
  }

  list(atOffset: Offset): ListedGroup {
    const { groupId } = this.#group;
    return { groupId, protocolType: 'streams', groupState: this.#group.state(atOffset), groupType: 'streams' };
  }

  checkDelete(): ErrorName {
    return this.#group.memberCount === 0 ? 'NONE' : 'NON_EMPTY_GROUP';
  }

  canExpire(): boolean {
    return this.#group.memberCount === 0;
  }

  tombstones(): readonly GroupRecord[] {
    return this.#group.tombstones();
  }

  checkOffsetCommit(input: OffsetCommitInput): ErrorName {
    const epoch = input.generationIdOrMemberEpoch;
    if (epoch < 0 && this.#group.memberCount === 0) return 'NONE';
    const member = this.#group.member(input.memberId);
    if (member === undefined) return 'UNKNOWN_MEMBER_ID';
    if (input.apiVersion < FIRST_VERSION_WITH_MEMBER_EPOCH) return 'UNSUPPORTED_VERSION';
    return this.#mayCommit(member, epoch, input.topics) ? 'NONE' : 'STALE_MEMBER_EPOCH';
  }

  checkTransactionalOffsetCommit(input: TransactionalOffsetCommitInput): ErrorName {
    const epoch = input.generationId;
    if (epoch < 0 && this.#group.memberCount === 0) return 'NONE';
    // A producer that names no member is fenced only through its transactional id.
    if (epoch === -1 && input.memberId === '' && input.groupInstanceId === null) return 'NONE';
    const member = this.#group.member(input.memberId);
    if (member === undefined) return 'UNKNOWN_MEMBER_ID';
    return this.#mayCommit(member, epoch, input.topics) ? 'NONE' : 'STALE_MEMBER_EPOCH';
  }

  checkOffsetFetch(input: OffsetFetchInput, atOffset?: Offset): ErrorName {
    if (input.memberId === null && input.memberEpoch < 0) return 'NONE';
    const member = this.#group.member(input.memberId ?? '', atOffset);
    if (member === undefined) return 'UNKNOWN_MEMBER_ID';
    return input.memberEpoch === member.memberEpoch ? 'NONE' : 'STALE_MEMBER_EPOCH';
  }

  checkOffsetDelete(): ErrorName {
    return 'NONE';
  }

  isSubscribedTo(topic: string): boolean {
    return this.#group.memberCount > 0 && this.#subtopologyReading(topic) !== undefined;
  }

  offsetRetentionStart(): RetentionStart {
    return sinceCommit;
  }

  /**
   * A commit with an earlier epoch is accepted for tasks that have been active on the member since that epoch, because
   * the epoch may have been bumped while the request was in flight.
   */
  #mayCommit(member: StreamsMember, epoch: number, topics: OffsetCommitInput['topics']): boolean {
    if (epoch >= member.memberEpoch) return epoch === member.memberEpoch;
    return topics.every(({ name, partitions }) => {
      const subtopologyId = this.#subtopologyReading(name);
      return partitions.every(({ partition }) => {
        const since =
          subtopologyId === undefined ? undefined : member.activeSince.get(taskId(subtopologyId, partition));
        return since !== undefined && since <= epoch;
      });
    });
  }

  #subtopologyReading(topic: string): string | undefined {
    const topology = this.#group.topology();
    return topology && readersOf(topology).get(topic);
  }
}

const knownReaders = new WeakMap<Topology, ReadonlyMap<string, string>>();

/** Returns, for each input topic, the id of the first subtopology that reads it. */
function readersOf(topology: Topology): ReadonlyMap<string, string> {
  let readers = knownReaders.get(topology);
  if (readers === undefined) {
    readers = new Map(
      topology.subtopologies
        .toReversed()
        .flatMap((each) => inputTopicsOf(each).map((topic) => [topic, each.subtopologyId] as const)),
    );
    knownReaders.set(topology, readers);
  }
  return readers;
}
