/**
 * The stand-in for ZooKeeper. It shows each client the brokers that are connected under the same chroot, and gives a lock
 * to one new broker at a time, so that only one of them founds the cluster. It remembers in memory which cluster met
 * there, and stores nothing.
 */

import type { Server, Socket } from 'node:net';
import { evictOldest } from '../../base/evict-oldest.ts';
import type { Logger } from '../../base/logger.ts';
import { printable } from '../../base/printable.ts';
import { nextIteration, systemRandom, systemTimer } from '../../base/system.ts';
import { randomUuid } from '../../base/uuid.ts';
import type { Endpoint } from '../../config/listeners.ts';
import { awaitedBrokers, type ClusterMemory, remember } from '../../membership/cluster-memory.ts';
import { newTextServer } from '../../net/text-sockets.ts';
import {
  ALL_REQUESTS_BYTES_MAX,
  CLIENTS_MAX,
  jsonBytes,
  OPENING_WORD,
  REQUEST_LINES,
  type Request,
  readLines,
  runningBroker,
  STAND_IN_NAME,
  type View,
} from './protocol.ts';

/** A stand-in cannot tell a restart from a first start, so it gives running brokers this long to reconnect. */
const ANNOUNCEMENT_WAIT_MS = 3000;
const FIRST_REQUEST_TIMEOUT_MS = 10_000;

export class StandIn {
  readonly #id = randomUuid(systemRandom);
  readonly #ensemble: readonly Endpoint[];
  readonly #logger: Logger;
  /** The latest request of each client, in the order of their arrival. */
  readonly #requests = new Map<Socket, Request>();
  readonly #requestBytes = new Map<Socket, number>();
  /** The cluster of each chroot, with the most recently announced one last. */
  readonly #clusters = new Map<string, ClusterMemory>();
  /** The clients that have not been sent the latest view. */
  readonly #outdated = new Set<Socket>();
  /** The number of open connections on all ports. */
  #connections = 0;
  #mayNameFounder = false;
  #isPublishing = false;
  #hasSeenZooKeeperClient = false;

  constructor(ensemble: readonly Endpoint[], logger: Logger) {
    this.#ensemble = ensemble;
    this.#logger = logger;
    systemTimer.schedule(ANNOUNCEMENT_WAIT_MS, () => {
      this.#mayNameFounder = true;
      this.#publish();
    });
  }

  newServer(): Server {
    // A failure to accept one connection, as when file descriptors run out, must not end the process.
    return newTextServer((socket) => this.#accept(socket)).on('error', () => {});
  }

  #accept(socket: Socket): void {
    if (this.#connections >= CLIENTS_MAX) return void socket.destroy();
    this.#connections++;
    let hasAnnounced = false;
    const timeout = systemTimer.schedule(FIRST_REQUEST_TIMEOUT_MS, () => socket.destroy());
    socket.on('close', () => {
      timeout.cancel();
      this.#connections--;
      this.#forget(socket);
    });
    const readWord = (): void => {
      const word: string | null = socket.read(OPENING_WORD.length);
      if (word === null) return;
      socket.off('readable', readWord);
      if (word !== OPENING_WORD) return void socket.end(this.#responseTo(word)).resume();
      readLines(socket, REQUEST_LINES, (request) => {
        timeout.cancel();
        const { broker, chroot } = request;
        if (broker && !hasAnnounced) {
          hasAnnounced = true;
          const fields = { nodeId: broker.nodeId, clusterId: broker.clusterId, chroot: chroot || undefined };
          this.#logger.info('a broker announced itself', fields);
        }
        this.#update(socket, request);
      });
    };
    socket.on('readable', readWord);
  }

  #update(socket: Socket, request: Request): void {
    this.#requests.delete(socket);
    this.#requests.set(socket, request);
    this.#requestBytes.set(socket, jsonBytes(request));
    this.#dropLargestRequests();
    if (request.broker) this.#remember(request.chroot);
    this.#publish();
  }

  #remember(chroot: string): void {
    const brokers = this.#requestsAt(chroot).flatMap(({ broker }) => broker ?? []);
    const memory = remember(this.#clusters.get(chroot), brokers.map(runningBroker));
    this.#clusters.delete(chroot);
    if (memory !== undefined) this.#clusters.set(chroot, memory);
    evictOldest(this.#clusters, CLIENTS_MAX);
  }

  #requestsAt(chroot: string): Request[] {
    return [...this.#requests.values()].filter((request) => request.chroot === chroot);
  }

  /** The largest go first, so that oversized requests cannot keep a broker out. */
  #dropLargestRequests(): void {
    const sizes = this.#requestBytes;
    while ([...sizes.values()].reduce((sum, size) => sum + size, 0) > ALL_REQUESTS_BYTES_MAX) {
      const [largest] = [...sizes].reduce((a, b) => (a[1] > b[1] ? a : b));
      this.#forget(largest.destroy());
    }
  }

  #forget(socket: Socket): void {
    this.#requestBytes.delete(socket);
    this.#outdated.delete(socket);
    if (this.#requests.delete(socket)) this.#publish();
  }

  #publish(): void {
    for (const socket of this.#requests.keys()) this.#outdated.add(socket);
    this.#sendViews();
  }

  /** Each view replaces the previous one, so a slow client gets only the latest, once its last one has been written. */
  #sendViews(): void {
    if (this.#isPublishing || this.#outdated.size === 0) return;
    this.#isPublishing = true;
    nextIteration(() => {
      this.#isPublishing = false;
      // The list of brokers is most of a view, so the clients of a chroot share its bytes.
      const endings = new Map<string, Buffer>();
      for (const socket of this.#outdated) {
        if (socket.writableLength > 0) continue;
        this.#outdated.delete(socket);
        const request = this.#requests.get(socket)!;
        const { brokers, ...others } = this.#viewFor(request);
        const ending = endings.getOrInsertComputed(request.chroot, () =>
          Buffer.from(`,"brokers":${JSON.stringify(brokers)}}\n`),
        );
        socket.cork();
        socket.write(JSON.stringify(others).slice(0, -1));
        socket.write(ending, () => this.#sendViews());
        socket.uncork();
      }
    });
  }

  #viewFor(own: Request): View {
    const requests = this.#requestsAt(own.chroot);
    const brokers = requests.flatMap(({ broker }) => broker ?? []);
    const queue = requests.filter(({ attempt }) => attempt !== undefined);
    const lockedBy = queue[0] === own && (this.#mayNameFounder || brokers.length > 0) ? own.attempt : undefined;
    const newIds = queue.map(({ newId }) => newId);
    const awaitedIds = brokers.length > 0 ? undefined : awaitedBrokers(this.#clusters.get(own.chroot), newIds);
    return { standInId: this.#id, ensemble: this.#ensemble, lockedBy, newBrokers: queue.length, awaitedIds, brokers };
  }

  /** Responds to ZooKeeper's four-letter words with the lines that health checks search for. */
  #responseTo(word: string): string {
    if (word === 'ruok') return 'imok';
    if (word === 'isro') return 'rw';
    if (word === 'srvr' || word === 'stat') return `Zookeeper version: none; ${STAND_IN_NAME}\nMode: standalone\n`;
    if (word === 'mntr') return `zk_version\tnone; ${STAND_IN_NAME}\nzk_server_state\tstandalone\n`;
    if (word === 'dump') {
      const requests = [...this.#requests.values()];
      return requests
        .map(({ chroot, broker }) => (broker ? `\t${printable(chroot)}/brokers/ids/${broker.nodeId}\n` : ''))
        .join('');
    }
    // A ZooKeeper client begins with the length of its request.
    if (!word.startsWith('\0'))
      return `This is ${STAND_IN_NAME}. It responds to ruok, srvr, stat, mntr, isro and dump.\n`;
    if (!this.#hasSeenZooKeeperClient) {
      this.#logger.warn(
        "a ZooKeeper client connected, but this stand-in does not implement ZooKeeper's protocol; give that program a broker's address, or run a real ZooKeeper for it",
      );
    }
    this.#hasSeenZooKeeperClient = true;
    return '';
  }
}
