/** Keeps a connection to each stand-in of a connect string, and merges what they report. */
import { setMaxListeners } from 'node:events';
import type { Socket } from 'node:net';
import { pause } from '../../base/abortable-waits.ts';
import { sleep } from '../../base/sleep.ts';
import { systemClock, systemTimer } from '../../base/system.ts';
import { type Endpoint, formatEndpoint, isLoopback, isWildcardAddress } from '../../config/listeners.ts';
import { openTextSocket } from '../../net/text-sockets.ts';
import {
  type Announcement,
  type ConnectString,
  OPENING_WORD,
  type Request,
  readLines,
  STAND_IN_NAME,
  VIEW_LINES,
  type View,
} from './protocol.ts';

/** The limit on a first attempt beyond loopback, where a name lookup or a connection can hang. */
const REMOTE_ATTEMPT_MS = 2000;
const RETRY_MS = 500;
const POLL_MS = 50;
const ADDRESSES_MAX = 32;
/** A server that has left this much unread loses its connection, and gets the latest request on the next one. */
const UNSENT_BYTES_MAX = 1 << 20;

interface Link {
  readonly address: Endpoint;
  /** `foreign` is a server that is not the stand-in, and is not contacted again. */
  state: 'untried' | 'down' | 'foreign' | 'up';
  /** The server has accepted a connection, and has not closed or refused one since. Our own timeout does not clear this. */
  isAccepting?: boolean;
  socket?: Socket;
  view?: View | undefined;
}

export class StandInClient {
  onChange: () => void = () => {};
  readonly #target: ConnectString;
  readonly #links = new Map<string, Link>();
  readonly #sockets = new Set<Socket>();
  #request: Request;
  readonly #closed = new AbortController();
  #hasFoundStandIn = false;

  constructor(target: ConnectString) {
    this.#target = target;
    setMaxListeners(0, this.#closed.signal);
    this.#request = { chroot: target.chroot };
    for (const address of target.addresses) this.#add(address);
  }

  get isOnLoopback(): boolean {
    return this.#target.addresses.every(({ host }) => isLoopback(host));
  }

  get hasAddress(): boolean {
    return this.#target.addresses.length > 0;
  }

  get hasFoundStandIn(): boolean {
    return this.#hasFoundStandIn;
  }

  get hasFoundZooKeeper(): boolean {
    return [...this.#links.values()].some(({ state }) => state === 'foreign');
  }

  /** While no server has identified itself, this is an address that keeps connections open, as a paused process does. */
  get silentAddress(): Endpoint | undefined {
    if (this.#hasFoundStandIn || this.hasFoundZooKeeper) return undefined;
    return [...this.#links.values()].find(({ isAccepting }) => isAccepting)?.address;
  }

  /** The number of stand-ins that must agree on a new broker's lock. */
  get majority(): number {
    const sizes = this.#views.map(({ ensemble }) => ensemble.length);
    return Math.floor((Math.max(0, ...sizes) || this.#target.addresses.length) / 2) + 1;
  }

  get locksHeld(): number {
    return this.#views.filter(({ lockedBy = -1 }) => lockedBy === this.#request.attempt).length;
  }

  get standIns(): number {
    return this.#views.length;
  }

  get newBrokers(): number {
    return Math.max(0, ...this.#views.map(({ newBrokers }) => newBrokers));
  }

  get awaitedIds(): number[] {
    return [...new Set(this.#views.flatMap(({ awaitedIds = [] }) => awaitedIds))];
  }

  get brokers(): Announcement[] {
    const all = this.#views.flatMap(({ brokers }) => brokers);
    return [...new Map(all.map((broker) => [`${broker.nodeId} ${broker.clusterId}`, broker])).values()];
  }

  /** Replaces this client's request on every stand-in, including those that connect later. */
  send(request: Omit<Request, 'chroot'>): void {
    this.#request = { ...request, chroot: this.#target.chroot };
    for (const { socket } of this.#links.values()) {
      if (socket !== undefined && socket.writableLength > UNSENT_BYTES_MAX) socket.destroy();
      else socket?.write(`${JSON.stringify(this.#request)}\n`);
    }
  }

  /** Tries each address once. An address beyond loopback may take `waitMs` to respond. Resolves with true for a stand-in. */
  async find(waitMs: number): Promise<boolean> {
    const hasResponse = (): boolean => this.#hasFoundStandIn || this.hasFoundZooKeeper;
    const wereAllTried = (): boolean => [...this.#links.values()].every(({ state }) => state !== 'untried');
    await waitUntil(hasResponse, this.isOnLoopback ? 0 : waitMs);
    await waitUntil(() => hasResponse() || wereAllTried(), this.isOnLoopback ? Infinity : REMOTE_ATTEMPT_MS);
    return this.#hasFoundStandIn;
  }

  close(): void {
    this.#closed.abort();
    for (const socket of this.#sockets) socket.destroy();
  }

  get #views(): View[] {
    return [...this.#links.values()].flatMap(({ view }) => view ?? []);
  }

  #add(address: Endpoint): void {
    if (this.#links.has(formatEndpoint(address)) || this.#links.size >= ADDRESSES_MAX) return;
    const link: Link = { address, state: 'untried' };
    this.#links.set(formatEndpoint(address), link);
    void this.#keepConnected(link);
  }

  async #keepConnected(link: Link): Promise<void> {
    while (!this.#closed.signal.aborted) {
      const response = await this.#probe(link);
      if (response.includes(STAND_IN_NAME)) {
        if (!this.#closed.signal.aborted && (await this.#follow(link)) === 'duplicate') return;
        // A port mapping accepts and closes connections while its container starts, so only text is conclusive.
      } else if (response) {
        link.state = 'foreign';
        return;
      }
      link.state = 'down';
      await pause({ timer: systemTimer, signal: this.#closed.signal }, RETRY_MS).catch(() => {});
    }
  }

  #open(link: Link): Socket {
    const socket = openTextSocket(link.address, systemTimer).on('close', () => this.#sockets.delete(socket));
    for (const event of ['connect', 'end', 'error']) {
      socket.on(event, () => {
        link.isAccepting = event === 'connect';
      });
    }
    this.#sockets.add(socket);
    return socket;
  }

  /** Resolves with the beginning of the response to `srvr`, or with an empty text. */
  #probe(link: Link): Promise<string> {
    const socket = this.#open(link);
    socket.write('srvr');
    return new Promise((resolve) => {
      socket.on('close', () => resolve(''));
      socket.on('data', (text: string) => {
        resolve(text);
        socket.destroy();
      });
    });
  }

  /** Resolves when the connection has closed. The request is held back until the stand-in is known to be a new one. */
  #follow(link: Link): Promise<'closed' | 'duplicate'> {
    const socket = this.#open(link);
    socket.write(`${OPENING_WORD}${JSON.stringify({ chroot: this.#target.chroot })}\n`);
    return new Promise((resolve) => {
      readLines(socket, VIEW_LINES, (view) => {
        if (link.view === undefined) {
          if (this.#views.some(({ standInId }) => standInId === view.standInId)) {
            socket.destroy();
            return resolve('duplicate');
          }
          socket.write(`${JSON.stringify(this.#request)}\n`);
          // Brokers often name only one server of an ensemble, and must still meet.
          for (const server of view.ensemble) if (!isWildcardAddress(server.host)) this.#add(server);
        }
        Object.assign(link, { state: 'up', socket, view });
        this.#hasFoundStandIn = true;
        this.onChange();
      });
      socket.on('close', () => {
        Object.assign(link, { socket: undefined, view: undefined });
        resolve('closed');
      });
    });
  }
}

/** Resolves with false if the time runs out first. */
export async function waitUntil(isDone: () => boolean, timeoutMs: number): Promise<boolean> {
  const deadlineMs = systemClock.monotonicMs() + timeoutMs;
  while (!isDone()) {
    if (systemClock.monotonicMs() >= deadlineMs) return false;
    await sleep(systemTimer, POLL_MS);
  }
  return true;
}
