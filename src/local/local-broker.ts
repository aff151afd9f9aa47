/**
 * One broker of a local cluster, which a test can disrupt. Both kinds of local cluster use it.
 *
 *     running ──kill──> down ──restart──> running
 *        ├──pause────> paused ───heal──> running
 *        └──isolate──> isolated ─heal──> running
 */

import { setMaxListeners } from 'node:events';
import { SeverableNetwork } from '../net/severable-network.ts';
import type { MetadataProgress, Node } from '../node/node.ts';
import type { Platform } from '../node/platform.ts';
import { ClusterError } from '../node/public-errors.ts';
import type { BrokerAction } from '../toolkit/control-api/brokers/broker-control.ts';
import type { LocalState } from '../toolkit/public/cluster.ts';
import { PausablePlatform } from './pausable-platform.ts';

export interface LocalBrokerOptions {
  readonly nodeId: number;
  readonly platform: Platform;
  /** Starts the node on the given platform, with the data of its previous incarnation. */
  readonly startNode: (platform: Platform, othersFailed?: AbortSignal) => Promise<Node>;
}

export class LocalBroker {
  readonly #options: LocalBrokerOptions;
  readonly #network: SeverableNetwork;
  readonly #pausable: PausablePlatform;
  readonly #platform: Platform;
  #node: Node | null = null;
  #stoppedTestkit: Node['testkit'] | null = null;
  #isIsolated = false;
  #paused = newController();
  #lastChange: Promise<void> = Promise.resolve();

  constructor(options: LocalBrokerOptions) {
    const { platform } = options;
    const network = new SeverableNetwork(platform);
    const pausable = new PausablePlatform({ ...platform, listen: network.listen, openSocket: network.openSocket });
    const { timer, nextIteration, listen, openSocket } = pausable;
    this.#options = options;
    this.#network = network;
    this.#pausable = pausable;
    this.#platform = {
      ...platform,
      timer,
      nextIteration,
      listen,
      openSocket,
      trackConnection(socket) {
        pausable.add(socket);
        return () => {
          pausable.remove(socket);
          network.spare(socket);
        };
      },
    };
  }

  /** Null while the broker is down or starting. */
  get node(): Node | null {
    return this.#node;
  }

  /** The control API's side of the running node, or else of the node that stopped last. */
  get latestTestkit(): Node['testkit'] | null {
    return this.#node?.testkit ?? this.#stoppedTestkit;
  }

  /** Null unless the broker is running. */
  get metadataProgress(): MetadataProgress | null {
    return this.state === 'running' ? (this.node?.metadataProgress ?? null) : null;
  }

  get state(): LocalState {
    if (this.#node === null) return 'down';
    if (this.#pausable.isPaused) return 'paused';
    return this.#isIsolated ? 'isolated' : 'running';
  }

  /** Is aborted while the broker is paused. Healing replaces the signal. */
  get paused(): AbortSignal {
    return this.#paused.signal;
  }

  async start(othersFailed?: AbortSignal): Promise<void> {
    this.#heal();
    this.#node = await this.#options.startNode(this.#platform, othersFailed);
    this.#stoppedTestkit = null;
  }

  /** Records that a fatal error has stopped the node. */
  failed(): void {
    this.#takeNode();
  }

  /** Changes run one at a time, in the order of the calls. */
  change(action: BrokerAction): Promise<void> {
    const changed = this.#lastChange.then(() => this.#apply(action));
    this.#lastChange = changed.catch(() => undefined);
    return changed;
  }

  async #apply(action: BrokerAction): Promise<void> {
    switch (action) {
      case 'kill':
        return this.#kill();
      case 'restart':
        // A broker that cannot reach the controller cannot do a controlled shutdown.
        await (this.state === 'running' ? this.#takeNode()?.stop() : this.#kill());
        return this.start();
      case 'pause':
        this.#assertUp('paused');
        this.#pausable.pause();
        return this.#paused.abort();
      case 'isolate':
        this.#assertUp('isolated');
        this.#isIsolated = true;
        return this.#network.cut();
      case 'heal':
        return this.#heal();
      case 'recover':
        return this.#node === null ? this.start() : this.#heal();
      default:
        action satisfies never;
    }
  }

  async #kill(): Promise<void> {
    // Stopping needs the timers. The network is cut first, so that the requests that waited are never handled.
    if (this.#pausable.isPaused) this.#network.cut();
    const killed = this.#takeNode()?.kill();
    this.#resume();
    await killed;
  }

  #takeNode(): Node | null {
    const node = this.#node;
    this.#stoppedTestkit = this.latestTestkit;
    this.#node = null;
    return node;
  }

  #heal(): void {
    this.#isIsolated = false;
    this.#network.mend();
    this.#resume();
  }

  #resume(): void {
    if (this.paused.aborted) this.#paused = newController();
    this.#pausable.resume();
  }

  #assertUp(participle: string): void {
    if (this.#node !== null) return;
    const message = `Broker ${this.#options.nodeId} cannot be ${participle}, because it is down.`;
    throw new ClusterError(message, { code: 'OTTLA_NOT_RUNNING' });
  }
}

/** Every call in flight to the broker listens to the signal. */
function newController(): AbortController {
  const controller = new AbortController();
  setMaxListeners(0, controller.signal);
  return controller;
}

export function noSuchBroker(nodeId: number, nodeIds: readonly number[]): ClusterError {
  const message = `There is no broker ${nodeId}. The broker IDs are ${nodeIds.join(', ')}.`;
  return new ClusterError(message, { code: 'OTTLA_NO_SUCH_BROKER' });
}
