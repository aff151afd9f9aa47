/**
 * Keeps a follower's own entry in the voter set up to date (KIP-853), and reports misconfigurations that prevent it
 * from joining the quorum.
 */
import type { Timer } from '../base/clock.ts';
import type { LeaderEpoch } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import type { QuorumAt } from './quorum-history.ts';
import type { RaftCore } from './raft-core.ts';
import type { RaftResponse, ReplicaKey } from './raft-message.ts';
import { type Address, type OwnVoter, QuorumRefusal, type RaftTransport } from './raft-transport.ts';
import { SUPPORTED_KRAFT_VERSIONS, sameVoter, type VoterEndpoint } from './voter-set.ts';

export interface OwnVoterOptions {
  readonly self: ReplicaKey;
  /** The endpoints of this replica's controller. Empty if the node is only a broker. */
  readonly endpoints: readonly VoterEndpoint[];
  /** `controller.quorum.auto.join.enable` */
  readonly autoJoin: boolean;
  /** The delay between two attempts to change the voter set. */
  readonly requestTimeoutMs: number;
  readonly transport: RaftTransport | null;
  readonly timer: Timer;
  readonly logger: Logger;
}

/** The parts of the driver's state that this module reads. */
export interface OwnVoterDriver {
  quorum(): QuorumAt;
  core(): RaftCore;
  leaderAddress(): Address | null;
}

export class OwnVoterUpkeep {
  readonly #options: OwnVoterOptions;
  readonly #driver: OwnVoterDriver;
  #changeInFlight = false;
  /**
   * The last epoch in which this replica reported its directory id to the leader. The report is needed with
   * kraft.version 0, where the log does not record directory ids.
   */
  #reportedInEpoch = -1;
  /** The addresses for which a cluster id mismatch has already been logged. */
  readonly #foreignAddresses = new Set<string>();
  #hasReportedDuplicate = false;
  #problem: string | null = null;

  constructor(options: OwnVoterOptions, driver: OwnVoterDriver) {
    this.#options = options;
    this.#driver = driver;
  }

  /** A message that explains why this replica is misconfigured for the quorum, or null if it is not. */
  get problem(): string | null {
    return this.#problem;
  }

  /**
   * Logs a cluster id mismatch once per address. The replica keeps retrying, because an operator may correct the other
   * node's configuration.
   */
  reportClusterIdMismatch(error: unknown, address: Address | null): void {
    const isForeign = error instanceof QuorumRefusal && error.error === 'INCONSISTENT_CLUSTER_ID';
    if (!isForeign || address === null) return;
    const key = `${address.host}:${address.port}`;
    if (this.#foreignAddresses.has(key)) return;
    this.#foreignAddresses.add(key);
    this.#setProblem(
      `the controller at ${key} belongs to another cluster: ` +
        'check the cluster id that this node was formatted with, and ' +
        'the addresses in controller.quorum.bootstrap.servers or controller.quorum.voters',
    );
  }

  /**
   * Logs an error if a response shows that another node with this node's id is the leader. Responses that refer to this
   * replica's own earlier leadership are ignored.
   */
  reportDuplicateNodeId({ leaderId, epoch }: RaftResponse): void {
    const { self } = this.#options;
    const core = this.#driver.core();
    if (leaderId !== self.replicaId || core.isVoter || epoch < core.epoch || this.#hasReportedDuplicate) return;
    if (core.state === 'leader' || core.state === 'resigned') return;
    this.#hasReportedDuplicate = true;
    this.#setProblem(
      `another controller with node.id ${leaderId} already leads the quorum (this node's directory id ` +
        `is ${self.directoryId}): ` +
        'give each node a unique node.id',
    );
  }

  #setProblem(problem: string): void {
    this.#problem = problem;
    this.#options.logger.error(problem);
  }

  /** Whether this node is no voter yet, and will add itself to the voters. */
  get isJoining(): boolean {
    const { autoJoin, endpoints } = this.#options;
    return autoJoin && endpoints.length > 0 && this.#driver.quorum().kraftVersion > 0 && !this.#driver.core().isVoter;
  }

  /** Asks the leader to update this voter's changed endpoints, or to add this node if auto-join is on (KIP-853). */
  maybeUpdateVoterSet(): void {
    const { transport, logger, timer, requestTimeoutMs } = this.#options;
    const address = this.#driver.leaderAddress();
    if (this.#driver.core().state !== 'follower' || address === null || transport === null || this.#changeInFlight)
      return;
    const change = this.#change(transport, address);
    if (change === null) return;
    this.#changeInFlight = true;
    change
      .catch((error: unknown) =>
        logger.info('the quorum leader did not apply the voter change; retrying', { error: String(error) }),
      )
      .finally(() => {
        // Wait before the next attempt, because the new voter record first has to be replicated to this node.
        timer.schedule(requestTimeoutMs, () => {
          this.#changeInFlight = false;
        });
      });
  }

  #change(transport: RaftTransport, address: Address): Promise<void> | null {
    const { self, endpoints } = this.#options;
    const stale = this.ifStale();
    const { epoch } = this.#driver.core();
    if (stale !== null) return transport.updateVoter(address, stale, epoch);
    const { voters, kraftVersion } = this.#driver.quorum();
    if (kraftVersion === 0) return this.#report(transport, address, epoch);
    if (!this.isJoining) return null;
    // If this node's disk was replaced, the voter set still lists the node with its old directory id. Remove that entry
    // first. A later attempt adds the node with its new directory id.
    const before = voters.voter(self.replicaId);
    if (before !== undefined) return transport.removeVoter(address, { ...self, directoryId: before.directoryId });
    const kraftVersions = SUPPORTED_KRAFT_VERSIONS;
    return transport.addVoter(address, {
      voterId: self.replicaId,
      directoryId: self.directoryId,
      endpoints,
      kraftVersions,
    });
  }

  /**
   * Reports this voter's directory id and supported versions, so that the leader can upgrade to kraft.version 1.
   * Returns null if this leader already has the report.
   */
  #report(transport: RaftTransport, address: Address, leaderEpoch: LeaderEpoch): Promise<void> | null {
    const { self, endpoints } = this.#options;
    if (this.#reportedInEpoch === leaderEpoch || endpoints.length === 0 || !this.#driver.core().isVoter) return null;
    const own = { voterId: self.replicaId, directoryId: self.directoryId, endpoints };
    const reported = transport.updateVoter(address, { ...own, kraftVersions: SUPPORTED_KRAFT_VERSIONS }, leaderEpoch);
    return reported
      .catch((error: unknown) => {
        // Leaders before Apache Kafka 4.1 do not support the report, so it is not retried.
        if (!(error instanceof QuorumRefusal && error.error === 'UNSUPPORTED_VERSION')) throw error;
      })
      .then(() => {
        this.#reportedInEpoch = leaderEpoch;
      });
  }

  /** Returns this replica's corrected voter entry, or null if the voter set is up to date. */
  ifStale(): OwnVoter | null {
    const { self, endpoints } = this.#options;
    const { voters, kraftVersion } = this.#driver.quorum();
    const present = voters.voter(self.replicaId);
    if (kraftVersion === 0 || present === undefined || !this.#driver.core().isVoter || endpoints.length === 0)
      return null;
    const own = { ...present, endpoints, kraftVersions: SUPPORTED_KRAFT_VERSIONS };
    return sameVoter(present, own) ? null : own;
  }
}
