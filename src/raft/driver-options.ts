/** The identity, configuration and dependencies of a quorum replica. */
import type { Clock, Timer } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import type { Random } from '../base/random.ts';
import type { QuorumLog, QuorumStateStore } from './quorum-log.ts';
import type { RaftListener } from './raft-listener.ts';
import type { ReplicaKey } from './raft-message.ts';
import type { RaftTimeouts } from './raft-state.ts';
import type { Address, RaftTransport } from './raft-transport.ts';
import type { VoterEndpoint, VoterSet } from './voter-set.ts';

export interface RaftDriverOptions {
  readonly self: ReplicaKey;
  /** `controller.quorum.voters`, for kraft.version 0. Null if the log or the bootstrap snapshot lists the voters. */
  readonly staticVoters: VoterSet | null;
  /** The endpoints of this replica's controller. Its entry in the voter set is updated to match them. */
  readonly endpoints: readonly VoterEndpoint[];
  /** The listener through which replicas reach each other, which is the first of `controller.listener.names`. */
  readonly listenerName: string;
  /** `controller.quorum.bootstrap.servers`. To discover the leader, the replica queries these nodes and the voters. */
  readonly bootstrapServers: readonly Address[];
  /** Whether an observer controller adds itself to the voter set (`controller.quorum.auto.join.enable`). */
  readonly autoJoin: boolean;
  /** How long a voter change may take to be committed. */
  readonly requestTimeoutMs: number;
  readonly log: QuorumLog;
  readonly stateStore: QuorumStateStore;
  readonly timeouts: RaftTimeouts;
  /** The transport to other replicas, or null if this is the only voter and it has no network listener. */
  readonly transport: RaftTransport | null;
  readonly listener: RaftListener;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly random: Random;
  readonly logger: Logger;
  /** Called if the replica cannot continue, because its disk failed or its log violates a Raft invariant. */
  readonly onFatal: (error: Error) => void;
}
