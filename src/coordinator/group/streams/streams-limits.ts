/**
 * The size limits of a streams group. A heartbeat is handled in one step, and its cost is a product of numbers that the
 * client chooses, such as subtopologies times partitions. Apache Kafka has no such limits, but with default settings it
 * cannot store a much larger group either, because a heartbeat's records must fit into one batch.
 */
import type { Rejection } from '../modern/heartbeat-errors.ts';
import type { StreamsHeartbeatInput } from './streams-commands.ts';
import { invalidTopology, type Topology, topologySize } from './topology/topology.ts';

/** The limit for the entries of a topology, and for the tasks or offsets in one list of a heartbeat. */
const ENTRIES_MAX = 100_000;
/** Every task id repeats its subtopology's id. Kafka Streams uses a number. */
const SUBTOPOLOGY_ID_LENGTH_MAX = 255;

const LONG_ID = `A subtopology id has more than ${SUBTOPOLOGY_ID_LENGTH_MAX} characters. Use shorter ids.`;

export function checkTopologySize(topology: Topology): Rejection | null {
  if (topologySize(topology) > ENTRIES_MAX) {
    return invalidTopology(
      `The topology lists more than ${ENTRIES_MAX} subtopologies, topics and configs. Split the application.`,
    );
  }
  return topology.subtopologies.some(hasLongId) ? invalidTopology(LONG_ID) : null;
}

/** Returns the message for INVALID_REQUEST, or null if the reported tasks and offsets are within the limits. */
export function reportSizeProblem(input: StreamsHeartbeatInput): string | null {
  const { activeTasks, standbyTasks, warmupTasks, taskOffsets, taskEndOffsets } = input;
  for (const list of [activeTasks, standbyTasks, warmupTasks, taskOffsets, taskEndOffsets]) {
    let count = 0;
    for (const entry of list ?? []) {
      if (hasLongId(entry)) return LONG_ID;
      count += 'partitions' in entry ? Math.max(1, entry.partitions.length) : 1;
    }
    if (count > ENTRIES_MAX) return `A list has more than ${ENTRIES_MAX} tasks. Report only the member's own tasks.`;
  }
  return null;
}

function hasLongId({ subtopologyId }: { readonly subtopologyId: string }): boolean {
  return subtopologyId.length > SUBTOPOLOGY_ID_LENGTH_MAX;
}
