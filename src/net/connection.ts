/**
 * One client connection. It reads request frames and writes the responses in request order.
 *
 *   socket -> FrameDecoder -> dispatch -> replies (oldest first) -> socket
 *
 * Invariants:
 * - Requests are handled one at a time, except that consecutive Produce requests are pipelined. Each Produce request is
 *   dispatched, which appends its records, before the next frame is examined. The number and the total size of the
 *   pipelined requests are limited.
 * - If the client `resendsInNewEpoch`, no request is dispatched behind one that may wait long, and the requests that
 *   are queued behind that one are dropped if the client closes its side. The client sends them again.
 * - Backpressure: nothing is dispatched while the socket holds responses that the client has not read, and input beyond
 *   READ_AHEAD_BYTES stays in the kernel.
 * - Otherwise, complete frames are handled even if the client closes its side right after sending them, as an acks=0 producer does
 *   when it exits.
 * - A connection handles only a few requests per event-loop iteration, and all connections share a time budget. A
 *   connection that finds the budget spent runs first in the next iteration.
 * - The memory of all connections together is limited (server-memory.ts). A request that does not fit stays in the
 *   kernel.
 * - A throttled client gets its response immediately, and its next request waits for the throttle time (KIP-219).
 * - On a SASL listener, every frame passes through the SaslSession. Until the client is authenticated, frames are
 *   handled strictly one at a time. They must be small, and they reserve no request memory. The first login has a
 *   deadline.
 * - If the first bytes are an HTTP method, an HttpConnection takes over the socket. This object then stands for it in
 *   the connection limits, the idle timeout, the response memory and the shutdown.
 * - An invalid frame or request closes the connection with one log line, and does not affect other connections.
 */
import { type BufferPool, POOLED_SIZE_MIN } from '../base/buffer-pool.ts';
import type { Clock, Timer, TimerHandle } from '../base/clock.ts';
import type { BrokerEvent } from '../base/event-log.ts';
import type { Logger } from '../base/logger.ts';
import type { TimeBudget } from '../base/time-budget.ts';
import { type SaslListener, SaslSession } from '../security/sasl/sasl-session.ts';
import type { ConnectionContext, Reply, SocketTimes } from '../wire/connection-context.ts';
import { produceRequest } from '../wire/schema/produce.ts';
import { FrameDecoder, FrameError, HttpRequestError } from './frame-decoder.ts';
import { HttpConnection, type HttpService } from './http-connection.ts';
import type { ClientSocket } from './listening-socket.ts';
import { type EventRecorder, loginDenied, requestRefused } from './refusal-events.ts';
import type { ServerMemory, SlowReader } from './server-memory.ts';

/** Handles one request and must not throw. Only the code before its first `await` runs in arrival order. */
export type Dispatch = (frame: Buffer, peer: ConnectionContext) => Reply | Promise<Reply>;

/** While a request is in flight, the connection reads ahead by at most this many bytes plus one chunk. */
const READ_AHEAD_BYTES = 64 * 1024;
/** A connection yields to the event loop after this many requests or this much time, so that others can run. */
const SLICE_REQUESTS_MAX = 32;
const SLICE_MS = 2;
const PIPELINED_REQUESTS_MAX = 256;
const PIPELINED_BYTES_MAX = 32 * 1024 * 1024;
const LOGIN_TIMEOUT_MS = 30_000;
/**
 * How long the socket stays open after a last response, such as that to a failed login, so that the client can close
 * it first. kafka-python drops a response that arrives together with the end of the stream.
 */
const LINGER_MS = 1000;

interface Pending {
  readonly frameBytes: number;
  /** The request memory that is reserved until the handler completes. */
  readonly reservedBytes: number;
  readonly isProduce: boolean;
  /** Whether the handler found that the request waits only for a write that needs no sync and no other broker. */
  readonly isBrief: boolean;
  readonly times: SocketTimes | null;
  /** Undefined until the handler completes. */
  reply: Reply | undefined;
}

export interface ConnectionOptions {
  readonly socket: ClientSocket;
  readonly peer: ConnectionContext;
  readonly frameSizeMax: number;
  readonly dispatch: Dispatch;
  /** Required if the peer's security protocol uses SASL. */
  readonly sasl?: SaslListener | undefined;
  /** Without it, an HTTP request closes the connection. */
  readonly http?: HttpService | undefined;
  readonly clock: Clock;
  readonly timer: Timer;
  /** The time budget that all connections share. */
  readonly timeBudget: TimeBudget;
  readonly memory: ServerMemory;
  readonly logger: Logger;
  readonly events?: EventRecorder | undefined;
  /** False until the broker serves requests; see `open`. */
  readonly isOpen: boolean;
  readonly onClosed: (connection: Connection) => void;
  /** The pool to which response buffers are returned once they have been written to the kernel. */
  readonly buffers?: BufferPool | undefined;
}

export class Connection implements SlowReader {
  readonly peer: ConnectionContext;
  /** In milliseconds since the epoch. */
  readonly connectedTimeMs: number;
  readonly #socket: ClientSocket;
  readonly #decoder: FrameDecoder;
  readonly #dispatch: Dispatch;
  readonly #sasl: SaslSession | null;
  readonly #httpService: HttpService | undefined;
  #http: HttpConnection | null = null;
  readonly #clock: Clock;
  readonly #timer: Timer;
  readonly #timeBudget: TimeBudget;
  readonly #memory: ServerMemory;
  readonly #logger: Logger;
  readonly #events: EventRecorder | undefined;
  readonly #onClosed: (connection: Connection) => void;
  readonly #buffers: BufferPool | undefined;
  /** The requests in flight, oldest first. */
  #pending: Pending[] = [];
  /** Different versions may have different handlers, each of which orders only its own requests. */
  #pipelinedVersion = -1;
  #pendingBytes = 0;
  /** A complete frame that is waiting to be dispatched. */
  #nextFrame: Buffer | null = null;
  /** When the waiting frame became available for dispatch. */
  #waitingSinceMs = 0;
  #open: boolean;
  #draining = false;
  #inputEnded = false;
  #closed = false;
  #socketGone = false;
  #lastActiveMs: number;
  /** Whether the connection has used up its time slice and is waiting for the next one. */
  #yielding = false;
  /** The request memory reserved for the request that is being read, or 0 if none is reserved yet. */
  #reservedBytes = 0;
  /** Whether the connection is waiting for request memory. */
  #awaitsMemory = false;
  /** The unsent bytes last reported to ServerMemory. */
  #unsentBytes = 0;
  unsentSinceMs = 0;
  /** Not null while the client is throttled. */
  #throttle: TimerHandle | null = null;
  #throttledUntilMs = 0;
  /** The timer that closes the connection if the first login takes too long, or shortly after a last response. */
  #loginDeadline: TimerHandle | null = null;
  /** Whether the socket is open only so that the client can read the last response. */
  #lingering = false;

  constructor(options: ConnectionOptions) {
    this.peer = options.peer;
    this.connectedTimeMs = options.clock.nowMs();
    this.#socket = options.socket;
    this.#decoder = new FrameDecoder(options.frameSizeMax);
    const sasl = options.sasl === undefined ? null : new SaslSession(options.sasl, options.peer, options.dispatch);
    this.#sasl = sasl;
    if (sasl !== null) this.#dispatch = (frame) => sasl.handle(frame);
    else this.#dispatch = options.peer.securityProtocol.startsWith('SASL_') ? refuseWithoutSasl : options.dispatch;
    this.#httpService = options.http;
    this.#clock = options.clock;
    this.#timer = options.timer;
    this.#timeBudget = options.timeBudget;
    this.#memory = options.memory;
    this.#logger = options.logger;
    this.#events = options.events;
    this.#onClosed = options.onClosed;
    this.#buffers = options.buffers;
    this.#open = options.isOpen;
    this.#lastActiveMs = options.clock.monotonicMs();

    const socket = this.#socket;
    socket.on('data', (chunk: Buffer) => this.#onData(chunk));
    socket.on('drain', () => {
      this.#lastActiveMs = this.#clock.monotonicMs();
      this.#countUnsent();
      this.#pump();
    });
    socket.on('end', () => this.#onEnd());
    // Socket errors are routine when clients disconnect, so they are logged only at debug level.
    socket.on('error', (error) => {
      this.#noteEnd('client');
      this.#logger.debug('connection error', { ...this.#logFields(), cause: error.message });
    });
    socket.on('close', () => this.#onSocketClosed());

    if (this.#open) this.#startLoginDeadline();
    else socket.pause();
  }

  /**
   * The monotonic time of the last activity. A connection with a request in flight counts as active, unless the client
   * has closed its side. That exception lets the idle timeout close the connection of a departed client whose request
   * could wait for weeks.
   */
  lastActiveMs(): number {
    const isBusy = this.#pending.length > 0 || this.#throttle !== null || this.#http?.isBusy === true;
    const waitsForUs = isBusy && !this.#inputEnded && !this.#socket.writableNeedDrain;
    return waitsForUs ? this.#clock.monotonicMs() : this.#lastActiveMs;
  }

  /** Begins to serve a connection that was accepted while the broker was starting. */
  open(): void {
    this.#open = true;
    this.#startLoginDeadline();
    this.#pump();
  }

  /** Stops accepting requests, and closes the connection once the responses to those in flight have been sent. */
  drain(): void {
    // A Produce request that is only waiting for a time slice is still dispatched, because an acks=0 producer would not
    // resend it. A request that is waiting for earlier responses, a throttle or memory is dropped, like unread input.
    this.#yielding = false;
    this.#pump(true);
    if (this.#http !== null) {
      this.#http.drain();
      return;
    }
    this.#yielding = false;
    this.#dropQueuedRequests();
    this.#endThrottle();
    this.#endLingering();
    if (!this.#socketGone) this.#socket.pause();
    this.#endWhenDone();
  }

  /** Closes the connection because the client is not reading its responses and response memory is full. */
  giveUp(): void {
    this.#logger.warn(
      'closing a connection: the client is not reading its responses and response memory is full',
      this.#logFields(),
    );
    this.destroy();
  }

  /** Closes at once; nothing more is sent. */
  destroy(): void {
    this.#close();
    if (!this.#socketGone) this.#socket.destroy();
  }

  #dropQueuedRequests(): void {
    this.#draining = true;
    this.#nextFrame = null;
    this.#awaitsMemory = false;
    this.#releaseReserved();
  }

  #report(line: string, event: BrokerEvent): void {
    this.#events?.record(event);
    this.#logger.warn(line, { event: event.kind, ...this.#logFields() });
  }

  #logFields(): object {
    return { listener: this.peer.listenerName, client: `${this.peer.clientAddress}:${this.peer.clientPort}` };
  }

  get #isLoggingIn(): boolean {
    return this.#sasl !== null && !this.#sasl.isAuthenticated;
  }

  #startLoginDeadline(): void {
    const sasl = this.#sasl;
    if (sasl === null || this.#loginDeadline !== null || this.#socketGone) return;
    this.#loginDeadline = this.#timer.schedule(LOGIN_TIMEOUT_MS, () => {
      if (sasl.hasLoggedIn) return;
      // Health checks connect and send nothing, which is not worth a warning.
      if (!sasl.isUntouched || !this.#decoder.betweenFrames) {
        this.#refuse(`SASL authentication did not finish within ${LOGIN_TIMEOUT_MS} ms`);
      }
      this.destroy();
    });
  }

  #onData(chunk: Buffer): void {
    if (this.#closed || this.#draining) return;
    this.#lastActiveMs = this.#clock.monotonicMs();
    this.#decoder.push(chunk);
    if (!this.#yielding) this.#pump();
  }

  #noteEnd(side: 'client' | 'broker'): void {
    const { fate } = this.peer;
    if (fate?.closedBy !== null) return;
    fate.closedAtMs = this.#clock.nowMs();
    fate.closedBy = this.#closed || this.#draining ? 'broker' : side;
    this.peer.onEnded?.(fate);
  }

  #onEnd(): void {
    if (this.#closed) return;
    this.#noteEnd('client');
    this.#inputEnded = true;
    this.peer.hasClientLeft = true;
    if (this.#yielding) return;
    // Closing is time-sliced too, because it is expensive and thousands of clients may disconnect at once.
    if (this.#timeBudget.isSpent()) this.#yield();
    else this.#pump();
  }

  #onSocketClosed(): void {
    this.#noteEnd('broker');
    this.#socketGone = true;
    this.#inputEnded = true;
    this.peer.hasClientLeft = true;
    this.#endThrottle();
    this.#loginDeadline?.cancel();
    const loginFailure = this.#sasl?.disconnected() ?? null;
    if (loginFailure !== null) {
      this.#report(
        `a client closed its connection: ${loginFailure}`,
        loginDenied(this.peer, loginFailure, this.#sasl?.attempt),
      );
    }
    this.#countUnsent();
    this.#onClosed(this);
    // Complete frames are still handled, but their responses are dropped.
    this.#pump();
    this.peer.onClosed?.();
  }

  /** Dispatches every frame that is ready, and then pauses or resumes reading. */
  #pump(isFinalPass = false): void {
    if (this.#closed || !this.#open) return;
    if (this.#nextFrame !== null || !this.#decoder.betweenFrames) this.#dispatchFrames(isFinalPass);
    if (this.#closed) return;
    this.#applyBackpressure();
    this.#endWhenDone();
  }

  #dispatchFrames(isFinalPass: boolean): void {
    let isCorked = false;
    let requestsLeft = SLICE_REQUESTS_MAX;
    const sliceEndMs = this.#clock.monotonicMs() + SLICE_MS;

    try {
      while (!this.#draining && !this.#closed && !this.#yielding) {
        const isLoggingIn = this.#isLoggingIn;
        if (isLoggingIn && this.#pending.length > 0) break;
        if (this.#nextFrame === null) {
          this.#nextFrame = this.#decoder.next(isLoggingIn ? this.#sasl?.frameSizeMax : undefined);
          this.#waitingSinceMs = this.#lastActiveMs;
        }

        if (this.#inputEnded && this.#isPipelineBlocked()) {
          this.#dropQueuedRequests();
          break;
        }
        if (!this.#reserveMemory() || this.#nextFrame === null) break;
        if (!this.#mayDispatch(this.#nextFrame)) {
          this.peer.hasQueuedRequest = true;
          this.peer.onRequestQueued?.();
          break;
        }

        const hasDispatched = requestsLeft < SLICE_REQUESTS_MAX;
        const isSliceOver = requestsLeft <= 0 || (hasDispatched && this.#clock.monotonicMs() >= sliceEndMs);
        const mustDispatchNow = isFinalPass && isProduce(this.#nextFrame);
        if ((isSliceOver || this.#timeBudget.isSpent()) && !mustDispatchNow) {
          this.#yield();
          break;
        }

        requestsLeft--;
        const frame = this.#nextFrame;
        this.#nextFrame = null;
        // Corking sends the responses to pipelined requests in one write.
        if (!isCorked && !this.#decoder.betweenFrames) {
          isCorked = true;
          this.#socket.cork();
        }
        this.peer.isWriteBrief &&= false;
        this.#handle(frame);
      }
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      if (error instanceof HttpRequestError && this.#httpService !== undefined)
        this.#handOver(this.#httpService, error);
      else this.#refuse(error.message, { setting: error.setting });
    } finally {
      if (isCorked) this.#socket.uncork();
    }
  }

  #handOver(service: HttpService, { head }: HttpRequestError): void {
    this.#close();
    this.#loginDeadline?.cancel();
    if (this.#socketGone) return;
    this.#http = new HttpConnection({
      socket: this.#socket,
      peer: this.peer,
      head,
      isInputEnded: this.#inputEnded,
      service,
      timer: this.#timer,
      onActivity: () => {
        this.#lastActiveMs = this.#clock.monotonicMs();
        this.#countUnsent();
      },
    });
  }

  #yield(): void {
    this.#yielding = true;
    this.#timeBudget.later(() => {
      this.#yielding = false;
      this.#pump();
    });
  }

  /**
   * Reserves request memory for the frame that is being read or is waiting. Returns false if it must wait for memory.
   */
  #reserveMemory(): boolean {
    if (!this.#memory.limitsRequests || this.#reservedBytes > 0 || this.#isLoggingIn) return true;
    if (this.#awaitsMemory) return false;
    const bytes = this.#nextFrame?.length ?? this.#decoder.frameSize;
    if (bytes <= this.#memory.exemptRequestBytes) return true;
    const admitted = (): boolean => {
      if (this.#closed || this.#draining) return false;
      this.#awaitsMemory = false;
      this.#reservedBytes = bytes;
      this.#timeBudget.later(() => this.#pump());
      return true;
    };
    if (this.#memory.tryReserveRequest(bytes, admitted)) this.#reservedBytes = bytes;
    else this.#awaitsMemory = true;
    return this.#reservedBytes > 0;
  }

  #releaseReserved(): void {
    const bytes = this.#reservedBytes;
    this.#reservedBytes = 0;
    if (bytes > 0) this.#memory.releaseRequest(bytes);
  }

  #mayDispatch(frame: Buffer): boolean {
    if (this.#throttle !== null) return false;
    if (!this.#socketGone && this.#socket.writableNeedDrain) return false;
    return this.#pending.length === 0 || this.#mayJoinPipeline(frame);
  }

  /** Whether `frame` may be dispatched while earlier requests are in flight. */
  #mayJoinPipeline(frame: Buffer): boolean {
    return (
      isProduce(frame) &&
      versionOf(frame) === this.#pipelinedVersion &&
      this.#pending[this.#pending.length - 1]!.isProduce &&
      this.#pending.length < PIPELINED_REQUESTS_MAX &&
      this.#pendingBytes + frame.length <= PIPELINED_BYTES_MAX &&
      !this.#isPipelineBlocked()
    );
  }

  /** Nothing joins a request that blocks the pipeline, so only the last one can. */
  #isPipelineBlocked(): boolean {
    const last = this.#pending.at(-1);
    return this.peer.resendsInNewEpoch === true && last?.isProduce === true && !last.isBrief;
  }

  #handle(frame: Buffer): void {
    this.peer.hasQueuedRequest &&= false;
    const reservedBytes = this.#reservedBytes;
    this.#reservedBytes = 0;

    let reply: Reply | Promise<Reply>;
    try {
      reply = this.#dispatch(frame, this.peer);
    } catch (error) {
      reply = failedReply(error);
    }
    const times = this.peer.requestTimes ?? null;
    times?.received(this.#waitingSinceMs);

    // Nothing is pipelined during a login, because a raw SASL message may start with the same two bytes as a Produce
    // request.
    const mayPipeline = isProduce(frame) && !this.#isLoggingIn;
    if (mayPipeline) this.#pipelinedVersion = versionOf(frame);

    if (!(reply instanceof Promise)) {
      if (reservedBytes > 0) this.#memory.releaseRequest(reservedBytes);
      if (this.#pending.length === 0) this.#send(reply, times);
      else this.#pending.push({ frameBytes: 0, reservedBytes: 0, isProduce: mayPipeline, isBrief: true, times, reply });
      return;
    }

    const pending: Pending = {
      frameBytes: frame.length,
      reservedBytes,
      isProduce: mayPipeline,
      isBrief: this.peer.isWriteBrief === true,
      times,
      reply: undefined,
    };
    this.#pending.push(pending);
    this.#pendingBytes += frame.length;
    reply.then(
      (settled) => this.#onReply(pending, settled),
      (error: unknown) => this.#onReply(pending, failedReply(error)),
    );
  }

  #onReply(pending: Pending, reply: Reply): void {
    this.#pendingBytes -= pending.frameBytes;
    if (pending.reservedBytes > 0) this.#memory.releaseRequest(pending.reservedBytes);
    if (this.#closed) return;

    pending.reply = reply;
    if (this.#pending[0] !== pending) return;

    this.#sendCompletedReplies();
    this.#pump();
  }

  /** Sends replies in request order, up to the first request whose handler has not completed. */
  #sendCompletedReplies(): void {
    const areSeveral = this.#pending[1]?.reply !== undefined;
    if (areSeveral) this.#socket.cork();
    while (this.#pending.length > 0 && this.#pending[0]!.reply !== undefined && !this.#closed) {
      const oldest = this.#pending.shift()!;
      this.#send(oldest.reply!, oldest.times);
    }
    if (areSeveral) this.#socket.uncork();
  }

  #send(reply: Reply, times: SocketTimes | null): void {
    if (reply !== null && 'throttled' in reply) {
      this.#send(reply.throttled, times);
      this.#throttleFor(reply.throttleTimeMs);
      return;
    }

    times?.written();
    if (reply === null || 'close' in reply || this.#socketGone) {
      times?.finished();
      if (reply === null || !('close' in reply)) return;
      if (reply.lastResponse) this.#send(reply.lastResponse, null);
      this.#refuse(reply.close, { mayLinger: Boolean(reply.lastResponse) });
      return;
    }

    this.#lastActiveMs = this.#clock.monotonicMs();
    const last = reply.length - 1;
    if (last === 0) {
      this.#write(reply[0]!, times);
    } else {
      this.#socket.cork();
      for (let index = 0; index < last; index++) this.#write(reply[index]!, null);
      this.#write(reply[last]!, times);
      this.#socket.uncork();
    }
    this.#countUnsent();
  }

  #write(chunk: Buffer, times: SocketTimes | null): void {
    const buffers = chunk.buffer.byteLength < POOLED_SIZE_MIN ? undefined : this.#buffers;
    if (times === null && buffers === undefined) {
      this.#socket.write(chunk);
      return;
    }
    this.#socket.write(chunk, (error) => {
      times?.finished();
      // After an error the kernel may still reference the buffer, so it is not reused.
      if (error === null || error === undefined) buffers?.give(chunk);
    });
  }

  /** Reports the unsent response bytes to ServerMemory. Amounts below the socket's high-water mark count as 0. */
  #countUnsent(): void {
    const hasUnsent = !this.#socketGone && this.#socket.writableNeedDrain;
    const unsentBytes = hasUnsent ? this.#socket.writableLength : 0;
    if (unsentBytes === this.#unsentBytes) return;
    if (this.#unsentBytes === 0) this.unsentSinceMs = this.#clock.monotonicMs();
    const delta = unsentBytes - this.#unsentBytes;
    this.#unsentBytes = unsentBytes;
    this.#memory.unsentChanged(this, delta, hasUnsent);
  }

  #throttleFor(throttleTimeMs: number): void {
    const untilMs = this.#clock.monotonicMs() + throttleTimeMs;
    // If several responses are throttled, the latest end time applies.
    if (untilMs <= this.#throttledUntilMs || this.#closed || this.#draining || this.#socketGone) return;
    this.#throttledUntilMs = untilMs;
    this.#throttle?.cancel();
    this.#throttle = this.#timer.schedule(throttleTimeMs, () => {
      this.#endThrottle();
      this.#pump();
    });
  }

  #endThrottle(): void {
    this.#throttle?.cancel();
    this.#throttle = null;
  }

  /** Marks the connection as closed and releases its pending requests, reserved memory and throttle timer. */
  #close(): void {
    this.#closed = true;
    this.#pending = [];
    this.#nextFrame = null;
    this.#releaseReserved();
    this.#endThrottle();
  }

  /** Closes the connection because of what the client sent, and logs the cause once. */
  #refuse(
    cause: string,
    { mayLinger = false, setting }: { mayLinger?: boolean; setting?: string | undefined } = {},
  ): void {
    if (this.#closed) return;
    const attempt = { setting, ...this.#sasl?.attempt };
    const event = this.#isLoggingIn
      ? loginDenied(this.peer, cause, attempt)
      : requestRefused(this.peer, cause, setting);
    this.#report(`closing a client's connection: ${cause}`, event);
    this.#sasl?.abandon();
    // Flush the responses that were already written to the socket, but process no more input.
    this.#close();
    if (this.#socketGone) return;
    this.#socket.removeAllListeners('data');
    if (mayLinger && !this.#inputEnded && !this.#draining && this.#decoder.betweenFrames) {
      this.#loginDeadline?.cancel();
      this.#lingering = true;
      this.#loginDeadline = this.#timer.schedule(LINGER_MS, () => this.#endLingering());
      this.#socket.on('data', () => this.#endLingering());
      this.#socket.on('end', () => this.#endLingering());
    } else this.#socket.end(() => this.#socket.destroy());
    this.#socket.resume();
  }

  #endLingering(): void {
    if (this.#lingering && !this.#socketGone) this.#socket.end(() => this.#socket.destroy());
    this.#lingering = false;
  }

  #applyBackpressure(): void {
    if (this.#socketGone || this.#inputEnded) return;
    const readAheadBytes = this.#decoder.bufferedBytes + (this.#nextFrame?.length ?? 0);
    const isDispatchBlocked = this.#nextFrame !== null || (this.#pending.length > 0 && !this.#pending[0]!.isProduce);
    const mustPause =
      this.#yielding ||
      this.#awaitsMemory ||
      this.#draining ||
      this.#socket.writableNeedDrain ||
      (isDispatchBlocked && readAheadBytes > READ_AHEAD_BYTES);

    if (mustPause && !this.#socket.isPaused()) this.#socket.pause();
    else if (!mustPause && this.#socket.isPaused()) this.#socket.resume();
  }

  #endWhenDone(): void {
    if (this.#closed || !(this.#inputEnded || this.#draining)) return;
    if (this.#pending.length > 0 || this.#nextFrame !== null || this.#yielding || this.#awaitsMemory) return;
    this.#closed = true;
    this.#releaseReserved();
    if (this.#socketGone) return;
    if (this.#inputEnded && !this.#draining && !this.#decoder.betweenFrames) {
      this.#logger.info(
        'a client closed its connection in the middle of a request, which was discarded',
        this.#logFields(),
      );
    }
    // If the client has closed its side and all output is flushed, the socket can be destroyed immediately.
    if (this.#inputEnded && this.#socket.writableLength === 0) this.#socket.destroy();
    else this.#socket.end(() => this.#socket.destroy());
  }
}

function refuseWithoutSasl(): Reply {
  return { close: 'the listener has no SASL settings' };
}

/**
 * `dispatch` must not throw or reject. If it does, only this connection is closed, so that its client does not wait
 * forever.
 */
function failedReply(error: unknown): Reply {
  return { close: `a request failed: ${String(error)}` };
}

function versionOf(frame: Buffer): number {
  return frame.length < 4 ? -1 : (frame[2]! << 8) | frame[3]!;
}

function isProduce(frame: Buffer): boolean {
  return frame.length >= 2 && ((frame[0]! << 8) | frame[1]!) === produceRequest.apiKey;
}
