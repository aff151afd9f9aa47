/**
 * Logs a warning when security settings make another node reject this node, or make this node reject another node. The
 * rejected requests are retried, because the other node's configuration may still be corrected. Without this warning, a
 * wrong password would look the same as a node that is down.
 */
import type { Clock } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import type { NodeAddress } from './controller-channel.ts';

export interface PeerRejection {
  readonly address: NodeAddress;
  /** The failure, as the other node or the TLS library described it. */
  readonly reason: string;
  /** Advice for the operator, which names the settings to check. */
  readonly advice: string;
}

/** Within this period, each kind of rejection is logged only once per node. */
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

  /**
   * A description of the most recent rejection, or null if there was none. It is added to the error if startup fails.
   */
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
