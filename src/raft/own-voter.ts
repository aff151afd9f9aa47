/**
 * What a replica that does not lead does for its own entry among the voters (KIP-853), and what it says where it has no business
 * in this quorum.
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
  /** Where this replica's controller listens; empty where it is none. */
  readonly endpoints: readonly VoterEndpoint[];
  /** `controller.quorum.auto.join.enable` */
  readonly autoJoin: boolean;
  /** Between two attempts. */
  readonly requestTimeoutMs: number;
  readonly transport: RaftTransport | null;
  readonly timer: Timer;
  readonly logger: Logger;
}

/** What it looks at of the driver. */
export interface OwnVoterDriver {
  quorum(): QuorumAt;
  core(): RaftCore;
  leaderAddress(): Address | null;
}

export class OwnVoterUpkeep {
  readonly #options: OwnVoterOptions;
  readonly #driver: OwnVoterDriver;
  #asking = false;
  /** The epoch whose leader knows this replica's directory; with kraft.version 0 the log does not say it. */
  #reportedInEpoch = -1;
  /** Addresses of other clusters that the log has named. */
  readonly #foreigners = new Set<string>();
  #hasSaidDouble = false;
  #problem: string | null = null;

  constructor(options: OwnVoterOptions, driver: OwnVoterDriver) {
    this.#options = options;
    this.#driver = driver;
  }

  /** Why this replica has no business in the quorum, a sentence; null: nothing speaks against it. */
  get problem(): string | null {
    return this.#problem;
  }

  /** Who is of another cluster must be told once; asking on does no harm, and the other side may be mended. */
  sayIfForeign(error: unknown, address: Address | null): void {
    const isForeign = error instanceof QuorumRefusal && error.error === 'INCONSISTENT_CLUSTER_ID';
    if (!isForeign || address === null) return;
    const key = `${address.host}:${address.port}`;
    if (this.#foreigners.has(key)) return;
    this.#foreigners.add(key);
    this.#say(
      `the controller at ${key} belongs to another cluster: check the cluster id that this node was formatted with, and ` +
        'the addresses in controller.quorum.bootstrap.servers or controller.quorum.voters',
    );
  }

  /** The leader has this replica's id and another disk: this one is nobody's replica. Nor is it told of its own time as the leader. */
  sayIfDouble({ leaderId, epoch }: RaftResponse): void {
    const { self } = this.#options;
    const core = this.#driver.core();
    if (leaderId !== self.replicaId || core.isVoter || epoch < core.epoch || this.#hasSaidDouble) return;
    if (core.state === 'leader' || core.state === 'resigned') return;
    this.#hasSaidDouble = true;
    this.#say(
      `another controller with node.id ${leaderId} already leads the quorum (this node's directory id is ${self.directoryId}): ` +
        'give each node a unique node.id',
    );
  }

  #say(problem: string): void {
    this.#problem = problem;
    this.#options.logger.error(problem);
  }

  /** A voter that moved says so to the leader, and a controller that would vote asks for it (KIP-853). */
  seeTo(): void {
    const { transport, logger, timer, requestTimeoutMs } = this.#options;
    const address = this.#driver.leaderAddress();
    if (this.#driver.core().state !== 'follower' || address === null || transport === null || this.#asking) return;
    const change = this.#change(transport, address);
    if (change === null) return;
    this.#asking = true;
    change
      .catch((error: unknown) =>
        logger.info('the quorum leader did not apply the voter change; retrying', { error: String(error) }),
      )
      .finally(() => {
        // Not with each fetch: the record must first come back with one.
        timer.schedule(requestTimeoutMs, () => {
          this.#asking = false;
        });
      });
  }

  #change(transport: RaftTransport, address: Address): Promise<void> | null {
    const { self, endpoints, autoJoin } = this.#options;
    const stale = this.ifStale();
    const { epoch } = this.#driver.core();
    if (stale !== null) return transport.updateVoter(address, stale, epoch);
    const { voters, kraftVersion } = this.#driver.quorum();
    if (kraftVersion === 0) return this.#report(transport, address, epoch);
    if (!autoJoin || this.#driver.core().isVoter || endpoints.length === 0) return null;
    // A disk that is gone votes no more; its successor takes the place afterwards.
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

  /** So that the leader can raise the quorum to kraft.version 1. Null where it has been told. */
  #report(transport: RaftTransport, address: Address, leaderEpoch: LeaderEpoch): Promise<void> | null {
    const { self, endpoints } = this.#options;
    if (this.#reportedInEpoch === leaderEpoch || endpoints.length === 0 || !this.#driver.core().isVoter) return null;
    const own = { voterId: self.replicaId, directoryId: self.directoryId, endpoints };
    const reported = transport.updateVoter(address, { ...own, kraftVersions: SUPPORTED_KRAFT_VERSIONS }, leaderEpoch);
    return reported
      .catch((error: unknown) => {
        // A leader that has no use for it (before Apache Kafka 4.1) is not told again.
        if (!(error instanceof QuorumRefusal && error.error === 'UNSUPPORTED_VERSION')) throw error;
      })
      .then(() => {
        this.#reportedInEpoch = leaderEpoch;
      });
  }

  /** Null where the voter set says of this replica what is true. */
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
