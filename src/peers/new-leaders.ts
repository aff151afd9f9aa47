/**
 * Finds out when other brokers have opened the partitions of a new topic. Each broker learns of the topic by itself, so
 * a partition's leader may know it later than the broker that directs a client there.
 */
import type { Timer } from '../base/clock.ts';
import { sleep } from '../base/sleep.ts';
import type { TopicImage } from '../metadata/metadata-image.ts';
import { type ErrorName, errorName } from '../wire/errors.ts';
import { offsetForLeaderEpochRequest, offsetForLeaderEpochResponse } from '../wire/schema/offset-for-leader-epoch.ts';
import type { BrokerPeers } from './broker-peers.ts';

export interface NewLeadersOptions {
  readonly brokerId: number;
  readonly peers: Pick<BrokerPeers, 'clientOf'>;
  readonly timer: Timer;
}

const WAIT_MS = 2000;
const CHECK_INTERVAL_MS = 10;
const NOT_OPEN_YET: readonly ErrorName[] = ['UNKNOWN_TOPIC_OR_PARTITION', 'NOT_LEADER_OR_FOLLOWER'];
/** This request reads no records, and needs no permission beyond the one that brokers have for replication. */
const PROBE = { request: offsetForLeaderEpochRequest, response: offsetForLeaderEpochResponse };

export class NewLeaders {
  readonly #options: NewLeadersOptions;
  readonly #waits = new Map<string, Promise<void>>();

  constructor(options: NewLeadersOptions) {
    this.#options = options;
  }

  /** Starts checking the leaders of a topic that was just created. */
  topicCreated({ name, partitions }: TopicImage): void {
    const byLeader = Map.groupBy([...partitions.keys()], (index) => partitions.get(index)!.leader);
    byLeader.delete(this.#options.brokerId);
    if (byLeader.size === 0) return;
    const wait = this.#wait(name, byLeader).then(() => {
      if (this.#waits.get(name) === wait) this.#waits.delete(name);
    });
    this.#waits.set(name, wait);
  }

  /** Resolves when the other brokers serve the topic, or after two seconds. Undefined if there is no need to wait. */
  untilOpen(topic: string): Promise<void> | undefined {
    return this.#waits.get(topic);
  }

  #wait(topic: string, byLeader: ReadonlyMap<number, readonly number[]>): Promise<void> {
    const { timer } = this.#options;
    return new Promise((resolve) => {
      let isLate = false;
      const timeout = timer.schedule(WAIT_MS, () => {
        isLate = true;
        resolve();
      });
      const checks = [...byLeader].map(async ([leader, partitions]) => {
        while (!isLate && (await this.#isOpening(leader, topic, partitions))) await sleep(timer, CHECK_INTERVAL_MS);
      });
      void Promise.all(checks).then(() => {
        timeout.cancel();
        resolve();
      });
    });
  }

  /** Returns false if the leader cannot be reached, because waiting for it would not help. */
  async #isOpening(leader: number, topic: string, indexes: readonly number[]): Promise<boolean> {
    const partitions = indexes.map((partition) => ({ partition, leaderEpoch: 0 }));
    const response = await this.#options.peers
      .clientOf(leader, 'end-offsets')
      ?.send(PROBE, { body: { topics: [{ topic, partitions }] } })
      .catch(() => undefined);
    const results = response?.body.topics[0]?.partitions ?? [];
    return results.some(({ errorCode }) => NOT_OPEN_YET.includes(errorName(errorCode)));
  }
}
