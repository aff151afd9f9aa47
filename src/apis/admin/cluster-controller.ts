/**
 * The controller operations that the cluster admin APIs use. Each command resolves when its records are committed and
 * visible in this node's metadata. It rejects with a KafkaError if this node is not the active controller, or if
 * `timeoutMs` expires.
 */
import type { CommandTable } from '../../controller/commands.ts';

type Command<K extends keyof CommandTable> = CommandTable[K]['command'];
type Result<K extends keyof CommandTable> = Promise<CommandTable[K]['response']>;

interface Limited {
  readonly timeoutMs: number;
}

export interface ClusterController {
  electLeaders(command: Command<'electLeaders'> & Limited): Result<'electLeaders'>;
  alterPartitionReassignments(
    command: Command<'alterPartitionReassignments'> & Limited,
  ): Result<'alterPartitionReassignments'>;
  listPartitionReassignments(command: Command<'listPartitionReassignments'>): Result<'listPartitionReassignments'>;
  unregisterBroker(brokerId: number): Result<'unregisterBroker'>;
  unregisterController(controllerId: number): Result<'unregisterController'>;
  updateFeatures(command: Omit<Command<'updateFeatures'>, 'kraft'>): Result<'updateFeatures'>;
}
