/** The operations of a streams group (KIP-1071). */
import { type CommittedTopic, ModernGroupOperations } from '../modern/modern-group-operations.ts';
import type { StreamsGroup } from './streams-group.ts';
import type { StreamsMember } from './streams-member.ts';
import { taskId } from './tasks.ts';
import { inputTopicsOf, type Topology } from './topology/topology.ts';

export class StreamsGroupOperations extends ModernGroupOperations<StreamsMember> {
  protected readonly group: StreamsGroup;

  constructor(group: StreamsGroup) {
    super();
    this.group = group;
  }

  isSubscribedTo(topic: string): boolean {
    return this.group.memberCount > 0 && this.#subtopologyReading(topic) !== undefined;
  }

  protected usesClassicProtocol(): boolean {
    return false;
  }

  /** A member holds a partition while the task that reads the partition is active on it. */
  protected heldSince(member: StreamsMember, { name }: CommittedTopic, partition: number): number | undefined {
    const subtopologyId = this.#subtopologyReading(name);
    return subtopologyId === undefined ? undefined : member.activeSince.get(taskId(subtopologyId, partition));
  }

  #subtopologyReading(topic: string): string | undefined {
    const topology = this.group.topology();
    return topology && readersOf(topology).get(topic);
  }
}

const knownReaders = new WeakMap<Topology, ReadonlyMap<string, string>>();

/** Returns, for each input topic, the id of the first subtopology that reads it. */
function readersOf(topology: Topology): ReadonlyMap<string, string> {
  return knownReaders.getOrInsertComputed(
    topology,
    () =>
      new Map(
        topology.subtopologies
          .toReversed()
          .flatMap((each) => inputTopicsOf(each).map((topic) => [topic, each.subtopologyId] as const)),
      ),
  );
}
