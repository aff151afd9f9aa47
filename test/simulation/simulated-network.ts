/**
 * TCP between simulated machines. The bytes of each direction arrive in order, after a delay. A blocked direction holds them until it
 * heals, as retransmission would, so a network partition can be one-way. A lost segment arrives late and delays everything after it. A
 * connection breaks on demand, when the process at one end dies (the peer gets a reset), or when its machine loses power (the peer notices
 * nothing until the machine is back). A paused process stays connected, and reads when it resumes.
 *
 * TCP drops duplicate packets itself. `duplicatePercent` models a sender that retries on another connection while its first request is
 * still in flight: the duplicate follows soon after, from the same incarnation of the sender. Transaction markers for clients before
 * KIP-890 are never duplicated, because a late one would end the next transaction in its partition, in Kafka too.
 */
import { Duplex } from 'node:stream';
import type { Random } from '../../src/base/random.ts';
import type { Listen, ListenEvents } from '../../src/net/listening-socket.ts';
import type { NodeSocketFactory, SocketEvents } from '../../src/net/node-socket.ts';
import { decodeFrom } from '../../src/wire/codec.ts';
import { crc32c } from '../../src/wire/crc32c.ts';
import { Reader } from '../../src/wire/reader.ts';
import { requestHeader } from '../../src/wire/schema/request-header.ts';
import { writeTxnMarkersRequest } from '../../src/wire/schema/write-txn-markers.ts';
import { Life, type VirtualTime } from './virtual-time.ts';

type Segment =
  | { readonly kind: 'open' | 'accepted' | 'refused' | 'end' | 'reset' }
  | { readonly kind: 'data'; readonly bytes: Buffer };

/** The most bytes that can be in flight before the writer must wait. */
const WINDOW_BYTES = 256 * 1024;
const RETRANSMISSION_MS_MAX = 200;
const LOST_IN_A_ROW_MAX = 5;
const DUPLICATE_DELAY_MS_MAX = 500;
/** The frame size and the API key. */
const FRAME_START_SIZE = 6;
const SERVER_HIGH_WATER_MARK = 64 * 1024;

/** One direction of a connection. */
class Pipe {
  readonly from: string;
  readonly to: string;
  receive: (segment: Segment) => void = () => undefined;
  /** Called when the window has free space again. */
  whenRoom: (() => void) | null = null;
  isCut = false;
  #bytesOnTheWay = 0;
  #lastArrivalMs = 0;
  readonly #heldBack: Segment[] = [];
  readonly #network: SimulatedNetwork;

  constructor(network: SimulatedNetwork, from: string, to: string) {
    this.#network = network;
    this.from = from;
    this.to = to;
  }

  get hasRoom(): boolean {
    return this.#bytesOnTheWay < WINDOW_BYTES;
  }

  send(segment: Segment, notBeforeMs = 0): void {
    if (this.isCut) return;
    const { time } = this.#network;
    if (segment.kind === 'data') this.#bytesOnTheWay += segment.bytes.length;
    const sentMs = Math.max(time.nowMs, notBeforeMs);
    this.#lastArrivalMs = Math.max(this.#lastArrivalMs, sentMs + this.#network.delayMs(this.from, this.to));
    time.schedule(
      this.#network.life,
      this.#lastArrivalMs - time.nowMs,
      `${this.from}>${this.to} ${segment.kind}`,
      () => {
        this.#heldBack.push(segment);
        this.flush();
      },
    );
  }

  flush(): void {
    while (this.#heldBack.length > 0 && !this.isCut && !this.#network.isBlocked(this.from, this.to)) {
      const segment = this.#heldBack.shift()!;
      if (segment.kind === 'data') {
        this.#network.time.note(`${segment.bytes.length} bytes ${crc32c(segment.bytes, 0, segment.bytes.length)}`);
        this.#bytesOnTheWay -= segment.bytes.length;
      }
      this.receive(segment);
    }
    if (this.hasRoom) {
      const { whenRoom } = this;
      this.whenRoom = null;
      whenRoom?.();
    }
  }
}

/** The server's end of a connection, with the interface of a `node:net` socket. */
class ServerSocket extends Duplex {
  readonly remoteAddress: string;
  readonly remotePort: number;
  readonly localAddress: string;
  readonly localPort: number;
  readonly #connection: Connection;

  constructor(connection: Connection) {
    super({ allowHalfOpen: true, highWaterMark: SERVER_HIGH_WATER_MARK });
    this.#connection = connection;
    this.remoteAddress = connection.clientHost;
    this.remotePort = connection.clientPort;
    this.localAddress = connection.serverHost;
    this.localPort = connection.serverPort;
  }

  resetAndDestroy(): void {
    this.destroy();
  }

  override _read(): void {}

  override _write(chunk: Buffer, _encoding: BufferEncoding, callback: () => void): void {
    this.#connection.serverWrites(Buffer.from(chunk), callback);
  }

  override _writev(chunks: { chunk: Buffer }[], callback: () => void): void {
    this.#connection.serverWrites(Buffer.concat(chunks.map(({ chunk }) => chunk)), callback);
  }

  override _final(callback: () => void): void {
    this.#connection.serverEnds();
    callback();
  }

  override _destroy(error: Error | null, callback: (error: Error | null) => void): void {
    this.#connection.serverCloses();
    callback(error);
  }
}

class Connection {
  readonly clientHost: string;
  readonly clientPort: number;
  readonly serverHost: string;
  readonly serverPort: number;
  readonly #network: SimulatedNetwork;
  readonly #toServer: Pipe;
  readonly #toClient: Pipe;
  readonly #clientLife: Life;
  readonly #events: SocketEvents;
  readonly #isDuplicate: boolean;
  #serverLife: Life | null = null;
  #socket: ServerSocket | null = null;
  /** The segments that arrived while the process was paused. */
  readonly #serverInbox: Segment[] = [];
  readonly #clientInbox: Segment[] = [];
  #clientIsOver = false;
  #serverIsOver = false;

  constructor(
    network: SimulatedNetwork,
    client: { readonly host: string; readonly port: number; readonly life: Life },
    server: { readonly host: string; readonly port: number },
    events: SocketEvents,
    isDuplicate = false,
  ) {
    this.#network = network;
    this.clientHost = client.host;
    this.clientPort = client.port;
    this.#clientLife = client.life;
    this.serverHost = server.host;
    this.serverPort = server.port;
    this.#events = events;
    this.#isDuplicate = isDuplicate;
    this.#toServer = new Pipe(network, client.host, server.host);
    this.#toClient = new Pipe(network, server.host, client.host);
    this.#toServer.receive = (segment) => {
      this.#read(this.#serverInbox, segment, this.#serverLife ?? this.#listeningLife, (read) => this.#atServer(read));
    };
    this.#toClient.receive = (segment) => {
      this.#read(this.#clientInbox, segment, this.#clientLife, (read) => this.#atClient(read));
    };
  }

  get #listeningLife(): Life | null {
    return this.#network.listenerAt(this.serverHost, this.serverPort).port?.life ?? null;
  }

  /** Handles the segment at once, or when the paused process resumes. */
  #read(inbox: Segment[], segment: Segment, life: Life | null, act: (segment: Segment) => void): void {
    const { time } = this.#network;
    if (inbox.length === 0 && (life === null || life.stoppedUntilMs <= time.nowMs)) {
      if (life !== null) life.hasActed = true;
      act(segment);
      return;
    }
    inbox.push(segment);
    if (inbox.length > 1 || life === null) return;
    time.schedule(life, 0, `${this.clientHost}-${this.serverHost} is read again`, () => {
      for (let next = inbox.shift(); next !== undefined; next = inbox.shift()) act(next);
    });
  }

  get pipes(): readonly Pipe[] {
    return [this.#toServer, this.#toClient];
  }

  open(): void {
    this.#toServer.send({ kind: 'open' });
  }

  clientWrites(chunks: readonly Buffer[]): void {
    if (this.#clientIsOver || this.#clientLife.isOver) return;
    const bytes = Buffer.concat(chunks);
    this.#toServer.send({ kind: 'data', bytes }, this.#clientLife.blockedUntilMs);
    if (!this.#isDuplicate) this.#network.maybeDuplicate(this, this.#clientLife, bytes);
  }

  clientCloses(): void {
    if (this.#clientIsOver || this.#clientLife.isOver) return;
    this.#clientIsOver = true;
    this.#toServer.send({ kind: 'end' });
    this.#forgetWhenOver();
  }

  serverWrites(bytes: Buffer, callback: () => void): void {
    const life = this.#serverLife;
    if (life?.isOver !== false) return;
    this.#toClient.send({ kind: 'data', bytes }, life.blockedUntilMs);
    if (this.#toClient.hasRoom) {
      callback();
      return;
    }
    this.#toClient.whenRoom = () => {
      life.hasActed = true;
      callback();
    };
  }

  serverEnds(): void {
    if (this.#serverLife?.isOver === false) this.#toClient.send({ kind: 'end' });
  }

  serverCloses(): void {
    if (this.#serverIsOver || this.#serverLife?.isOver !== false) return;
    this.#serverIsOver = true;
    this.#toClient.send({ kind: 'reset' });
    this.#forgetWhenOver();
  }

  /** Resets both ends. Data in flight is lost. */
  break(): void {
    for (const pipe of this.pipes) pipe.isCut = true;
    this.#network.forget(this);
    const { time } = this.#network;
    time.schedule(this.#clientLife, this.#network.delayMs(this.serverHost, this.clientHost), 'broken', () =>
      this.#clientClosed('the connection was reset'),
    );
    if (this.#serverLife === null) return;
    time.schedule(this.#serverLife, this.#network.delayMs(this.clientHost, this.serverHost), 'broken', () =>
      this.#serverBroken(),
    );
  }

  /** The process on `host` died. Its kernel resets the connection, unless the machine lost power. */
  hostDied(host: string, isPowerless: boolean): void {
    const [toPeer, toHost] =
      host === this.clientHost ? [this.#toServer, this.#toClient] : [this.#toClient, this.#toServer];
    toHost.isCut = true;
    if (host === this.clientHost) this.#clientIsOver = true;
    else this.#serverIsOver = true;
    // Data already sent still arrives. After a power loss, the peer gets nothing more until the machine is back.
    if (!isPowerless) toPeer.send({ kind: 'reset' });
    this.#forgetWhenOver();
  }

  /** A rebooted machine does not know the connection, so it responds to the peer's retransmission with a reset. */
  hostIsBack(host: string): void {
    const toPeer = host === this.clientHost ? this.#toServer : this.#toClient;
    const isDead = host === this.clientHost ? this.#clientIsOver : this.#serverIsOver;
    if (isDead) toPeer.send({ kind: 'reset' });
  }

  #atServer(segment: Segment): void {
    if (segment.kind === 'open') {
      this.#accept();
      return;
    }
    const socket = this.#socket;
    if (socket === null || this.#serverIsOver || this.#serverLife?.isOver !== false || socket.destroyed) return;
    if (segment.kind === 'data') socket.push(segment.bytes);
    else if (segment.kind === 'end') socket.push(null);
    else this.#serverBroken();
  }

  #serverBroken(): void {
    this.#serverIsOver = true;
    this.#forgetWhenOver();
    this.#socket?.destroy(Object.assign(new Error('read ECONNRESET'), { code: 'ECONNRESET' }));
  }

  #accept(): void {
    const { state, port } = this.#network.listenerAt(this.serverHost, this.serverPort);
    if (state === 'powerless') return;
    if (port === null) {
      this.#serverIsOver = true;
      this.#toClient.send({ kind: 'refused' });
      return;
    }
    this.#serverLife = port.life;
    this.#socket = new ServerSocket(this);
    this.#toClient.send({ kind: 'accepted' }, this.#network.time.nowMs + this.#network.handshakeMs);
    port.events.connected(this.#socket);
  }

  #atClient(segment: Segment): void {
    if (this.#clientIsOver || this.#clientLife.isOver) {
      // The client has closed its end.
      if (segment.kind === 'data') this.#toServer.send({ kind: 'reset' });
      return;
    }
    if (segment.kind === 'accepted') this.#events.connected();
    else if (segment.kind === 'data') this.#events.data(segment.bytes);
    else if (segment.kind === 'refused') this.#clientClosed('the connection was refused', true);
    else {
      this.#toServer.send({ kind: 'end' });
      this.#clientClosed(segment.kind === 'end' ? 'the connection was closed' : 'the connection was reset');
    }
  }

  #clientClosed(reason: string, isRefused = false): void {
    if (this.#clientIsOver) return;
    this.#clientIsOver = true;
    this.#forgetWhenOver();
    this.#events.closed(reason, isRefused);
  }

  #forgetWhenOver(): void {
    if (this.#clientIsOver && this.#serverIsOver) this.#network.forget(this);
  }
}

/** `requests` must consist of complete frames. */
function hasOldMarkers(requests: Buffer): boolean {
  for (let position = 0; position + FRAME_START_SIZE <= requests.length;) {
    const end = position + 4 + requests.readInt32BE(position);
    if (requests.readInt16BE(position + 4) === writeTxnMarkersRequest.apiKey) {
      const reader = new Reader(requests.subarray(position + 4, end));
      const { requestApiVersion } = decodeFrom(requestHeader, 2, reader);
      const { markers } = decodeFrom(writeTxnMarkersRequest, requestApiVersion, reader);
      if (markers.some(({ transactionVersion }) => transactionVersion < 2)) return true;
    }
    position = end;
  }
  return false;
}

interface Port {
  readonly life: Life;
  readonly events: ListenEvents;
}

export class SimulatedNetwork {
  readonly time: VirtualTime;
  /** The network has a separate lifetime, so data in flight arrives even if its sender has died. */
  readonly life = new Life();
  /** The mean one-way delay. A single segment can take up to four times as long. */
  meanDelayMs = 1;
  /** The percentage of segments that must be retransmitted. */
  lossPercent = 0;
  /** The percentage of requests that are duplicated. */
  duplicatePercent = 0;
  /** How long an accepted connection takes to become usable, as with TLS on a starved machine. */
  handshakeMs = 0;
  duplicateCount = 0;
  readonly #random: Random;
  readonly #isPunctual: (host: string) => boolean;
  readonly #ports = new Map<string, Port>();
  readonly #refusing = new Set<string>();
  readonly #powerless = new Set<string>();
  readonly #blocked = new Set<string>();
  readonly #slowness = new Map<string, number>();
  readonly #connections = new Set<Connection>();
  #nextPort = 40_000;

  /** `isPunctual` selects the hosts whose traffic is never lost and whose requests are never duplicated. */
  constructor(time: VirtualTime, random: Random, isPunctual: (host: string) => boolean) {
    this.time = time;
    this.#random = random;
    this.#isPunctual = isPunctual;
  }

  listen(host: string, life: Life): Listen {
    return async ({ port }, events) => {
      const key = `${host}:${port}`;
      this.#ports.set(key, { life, events });
      return {
        port,
        close: async () => {
          if (this.#ports.get(key)?.life === life) this.#ports.delete(key);
        },
      };
    };
  }

  /** Returns the factory for a process's outgoing connections. */
  opener(host: string, life: Life): NodeSocketFactory {
    return (server, events) => {
      const connection = new Connection(this, { host, port: this.#nextPort++, life }, server, events);
      this.#connections.add(connection);
      connection.open();
      return {
        write: (chunks) => connection.clientWrites(chunks),
        destroy: () => connection.clientCloses(),
      };
    };
  }

  listenerAt(host: string, port: number): { readonly state: 'up' | 'powerless'; readonly port: Port | null } {
    if (this.#powerless.has(host)) return { state: 'powerless', port: null };
    const key = `${host}:${port}`;
    const found = this.#refusing.has(key) ? undefined : this.#ports.get(key);
    return { state: 'up', port: found === undefined || found.life.isOver ? null : found };
  }

  hostDied(host: string, isPowerless: boolean): void {
    if (isPowerless) this.#powerless.add(host);
    for (const connection of this.#of(host)) {
      connection.hostDied(host, isPowerless);
    }
  }

  hostIsBack(host: string): void {
    if (!this.#powerless.delete(host)) return;
    for (const connection of this.#of(host)) connection.hostIsBack(host);
  }

  /** Acts like a failed proxy in front of a port: its connections break, and new ones are refused. Returns a function that undoes this. */
  refuse(host: string, port: number): () => void {
    const key = `${host}:${port}`;
    this.#refusing.add(key);
    for (const connection of this.#of(host)) {
      if (connection.serverHost === host && connection.serverPort === port) connection.break();
    }
    return () => this.#refusing.delete(key);
  }

  /** Resets every connection that `host` has opened. */
  breakOutgoing(host: string): void {
    for (const connection of this.#of(host)) if (connection.clientHost === host) connection.break();
  }

  block(from: string, to: string): void {
    this.#blocked.add(`${from}>${to}`);
  }

  isBlocked(from: string, to: string): boolean {
    return this.#blocked.has(`${from}>${to}`);
  }

  slow(from: string, to: string, factor: number): void {
    this.#slowness.set(`${from}>${to}`, factor);
  }

  /** Sometimes resends the request on a new connection, and discards the response. */
  maybeDuplicate(connection: Connection, life: Life, bytes: Buffer): void {
    if (this.duplicatePercent === 0 || this.#random.nextInt(100) >= this.duplicatePercent) return;
    const { clientHost, serverHost, serverPort } = connection;
    if (this.#isPunctual(clientHost) || hasOldMarkers(bytes)) return;
    this.time.schedule(life, this.#random.nextInt(DUPLICATE_DELAY_MS_MAX), `${clientHost}>${serverHost} again`, () => {
      const client = { host: clientHost, port: this.#nextPort++, life };
      const again: Connection = new Connection(
        this,
        client,
        { host: serverHost, port: serverPort },
        {
          connected: () => again.clientWrites([bytes]),
          data: () => again.clientCloses(),
          closed: () => undefined,
        },
        true,
      );
      this.duplicateCount++;
      this.#connections.add(again);
      again.open();
    });
  }

  /** Ends all network faults. Held data arrives with the next retransmission. */
  heal(): void {
    this.#blocked.clear();
    this.#slowness.clear();
    this.lossPercent = 0;
    this.duplicatePercent = 0;
    for (const connection of this.#connections) {
      for (const pipe of connection.pipes) {
        this.time.schedule(this.life, this.#random.nextInt(RETRANSMISSION_MS_MAX), 'retransmission', () =>
          pipe.flush(),
        );
      }
    }
  }

  breakOne(): void {
    const all = [...this.#connections];
    if (all.length > 0) all[this.#random.nextInt(all.length)]!.break();
  }

  delayMs(from: string, to: string): number {
    const factor = this.#slowness.get(`${from}>${to}`) ?? 1;
    const luck = 0.25 + (this.#random.nextInt(1000) / 1000) ** 3 * 4;
    return this.meanDelayMs * factor * luck + this.#retransmissionMs(from, to);
  }

  #retransmissionMs(from: string, to: string): number {
    if (this.lossPercent === 0 || this.#isPunctual(from) || this.#isPunctual(to)) return 0;
    let delayMs = 0;
    let timeoutMs = RETRANSMISSION_MS_MAX;
    for (let lost = 0; lost < LOST_IN_A_ROW_MAX && this.#random.nextInt(100) < this.lossPercent; lost++) {
      delayMs += timeoutMs;
      timeoutMs *= 2;
    }
    return delayMs;
  }

  forget(connection: Connection): void {
    this.#connections.delete(connection);
  }

  #of(host: string): Connection[] {
    return [...this.#connections].filter(({ clientHost, serverHost }) => clientHost === host || serverHost === host);
  }
}
