/** The input and the output of the assignor of streams groups. */
import type { ConfiguredTopology } from '../topology/configured-topology.ts';

/** Maps a subtopology id to task numbers. */
export type Tasks = ReadonlyMap<string, ReadonlySet<number>>;

/** Like `Tasks`, but the task numbers may also be the keys of a map, such as one that holds assignment epochs. */
export type HeldTasks = ReadonlyMap<string, { keys(): Iterable<number> }>;

export interface TaskOffset {
  readonly subtopologyId: string;
  readonly partition: number;
  /** The sum of the task's changelog offsets in the member's local state. */
  readonly offset: number;
}

export interface StreamsMemberToAssign {
  readonly memberId: string;
  /** The members of one process are threads that share a state directory. */
  readonly processId: string;
  /** The member's current assignment. As in Kafka, this is not its previous target assignment. */
  readonly activeTasks: HeldTasks;
  readonly standbyTasks: HeldTasks;
  /** The local state that the member last reported, which may include tasks that it is not assigned. */
  readonly taskOffsets: readonly TaskOffset[];
}

export interface TaskAssignmentInput {
  readonly members: readonly StreamsMemberToAssign[];
  /** If the topology is not ready, no member gets a task. */
  readonly topology: ConfiguredTopology;
  readonly numStandbyReplicas: number;
}

/** There are no warm-up tasks, because Apache Kafka 4.4 assigns none. */
export interface AssignedTasks {
  readonly activeTasks: Tasks;
  readonly standbyTasks: Tasks;
}
