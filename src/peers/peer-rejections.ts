/**
 * Reports that another node rejects this one, or the reverse. Every caller retries, because the other node may be
 * corrected, so without this report a wrong password would look like a node that is down.
 */
import type { Clock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import type { NodeAddress } from './controller-channel.ts';

export interface PeerRejection {
  readonly address: NodeAddress;
  /** The failure, as the other node or the TLS library described it. */
  readonly reason: string;
  /** What to check, with the names of the settings. */
  readonly advice: string;
}

/** Each node is reported once in this time for each kind of rejection. */
const WINDOW_MS = 60_000;

export class PeerRejections {
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #reported = new Set<string>();
  #windowEndMs = 0;
  #latest: string | null = null;

  constructor({ clock, logger }: { readonly clock: Clock; readonly logger: Logger }) {
    this.#clock = clock;
    this.#logger = logger;
  }

  /** Describes the most recent rejection in sentences, for the error of a failed start. It is null if there was none. */
  get latest(): string | null {
    return this.#latest;
  }

  report({ address, reason, advice }: PeerRejection): void {
    const peer = `${address.host}:${address.port}`;
    this.#latest = `This node cannot work with the node at ${peer}: ${reason.replace(/\.$/, '')}. ${advice}`;
    const nowMs = this.#clock.monotonicMs();
    if (nowMs >= this.#windowEndMs) {
      this.#reported.clear();
      this.#windowEndMs = nowMs + WINDOW_MS;
    }
    const key = `${peer} ${advice}`;
    if (this.#reported.has(key)) return;
    this.#reported.add(key);
    this.#logger.warn('security settings prevent requests to another node; retrying', { peer, reason, advice });
  }
}
