/** The commands that a group shard handles for streams groups, and their responses. */
import type { ErrorName } from '../../../wire/errors.ts';
import type {
  StreamsGroupHeartbeatRequest,
  StreamsGroupHeartbeatResponse,
} from '../../../wire/schema/streams-group-heartbeat.ts';
import type { GroupClient } from '../group-coordinator.ts';
import type { TaskLists } from './tasks.ts';
import type { InternalTopic } from './topology/topology.ts';
import type { StreamsStatus } from './topology/topology-status.ts';

/**
 * A member epoch of 0 joins the group, -1 leaves it, and -2 leaves it temporarily (static members only). A field that
 * is `null` or -1 is unchanged since the member's last heartbeat.
 */
export type StreamsHeartbeatInput = StreamsGroupHeartbeatRequest;

export interface StreamsHeartbeatCommand {
  readonly kind: 'streamsHeartbeat';
  readonly input: StreamsHeartbeatInput;
  readonly client: GroupClient;
}

export type StreamsCommand =
  | StreamsHeartbeatCommand
  | { readonly kind: 'streamsDescriptionStored'; readonly groupId: string; readonly topologyEpoch: number }
  // Timers.
  | { readonly kind: 'streamsSessionExpired'; readonly groupId: string; readonly memberId: string }
  | {
      readonly kind: 'streamsRebalanceExpired';
      readonly groupId: string;
      readonly memberId: string;
      readonly memberEpoch: number;
    }
  | { readonly kind: 'streamsInitialDelayPassed'; readonly groupId: string };

export interface StreamsResponses {
  streamsHeartbeat: StreamsHeartbeatResult;
  streamsDescriptionStored: null;
  streamsSessionExpired: null;
  streamsRebalanceExpired: null;
  streamsInitialDelayPassed: null;
}

export type EndpointPartitions = NonNullable<StreamsGroupHeartbeatResponse['partitionsByUserEndpoint']>[number];

export interface StreamsHeartbeatResult {
  readonly error: ErrorName;
  readonly errorMessage: string | null;
  readonly memberId: string;
  readonly memberEpoch: number;
  readonly heartbeatIntervalMs: number;
  readonly taskOffsetIntervalMs: number;
  readonly acceptableRecoveryLag: number;
  readonly status: readonly StreamsStatus[];
  /** `null` if the member's tasks are unchanged. */
  readonly tasks: TaskLists | null;
  readonly endpointInformationEpoch: number;
  /** `null` if the member has the current endpoint information. */
  readonly partitionsByUserEndpoint: readonly EndpointPartitions[] | null;
  /** The internal topics that the caller must create on behalf of the client. */
  readonly missingTopics: readonly InternalTopic[];
  /** Whether the heartbeat bumped the group epoch. */
  readonly isRebalance: boolean;
  /** How long the response is withheld. See heartbeat-pace.ts. */
  readonly holdMs: number;
}

/** The result for a member that leaves, apart from its id and epoch. */
export const EMPTY_HEARTBEAT_RESULT: StreamsHeartbeatResult = {
  error: 'NONE',
  errorMessage: null,
  memberId: '',
  memberEpoch: 0,
  heartbeatIntervalMs: 0,
  taskOffsetIntervalMs: 0,
  acceptableRecoveryLag: -1,
  status: [],
  tasks: null,
  endpointInformationEpoch: 0,
  partitionsByUserEndpoint: null,
  missingTopics: [],
  isRebalance: false,
  holdMs: 0,
};

export function streamsHeartbeatFailure(error: ErrorName, errorMessage: string | null): StreamsHeartbeatResult {
  return { ...EMPTY_HEARTBEAT_RESULT, error, errorMessage };
}

/** Returns the tasks that the member runs, or `null` if the heartbeat does not report them. */
export function ownedTasksOf({ activeTasks, standbyTasks, warmupTasks }: StreamsHeartbeatInput): TaskLists | null {
  return activeTasks && standbyTasks && warmupTasks && { activeTasks, standbyTasks, warmupTasks };
}
