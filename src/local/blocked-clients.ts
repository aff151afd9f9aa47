/** Warns once if a client had to wait for an embedded broker because the program blocked their event loop. */
import type { Socket } from 'node:net';
import { BLOCKED_BROKER_ADVICE, watchPauses } from '../base/event-loop-pauses.ts';
import { backgroundTimer, nextIteration, systemClock } from '../base/system.ts';
import { parseEndpoint } from '../config/listeners.ts';

const PAUSE_MIN_MS = 1500;
/** The event-loop iterations that it takes to accept a queued connection, and then to read it to its end. */
const ACCEPT_ITERATIONS = 2;
const READ_ITERATIONS = 3;

/** A socket forgets its ports when it closes. */
interface Accepted {
  readonly socket: Socket;
  readonly localPort: number | undefined;
  readonly remotePort: number | undefined;
}

export class BlockedClientWatch {
  readonly #endWatch: () => void;
  /** The local ports of the connections that this process has opened during the inspection, and so after the pause. */
  readonly #ownPorts = new Set<number | undefined>();
  #inspection: Promise<void> | undefined;
  #isActive = true;

  constructor(bootstrapServers: string) {
    const endPauses = watchPauses(systemClock, backgroundTimer, (pauseMs) => {
      if (this.#isActive && pauseMs >= PAUSE_MIN_MS) this.#inspection ??= this.#inspect(bootstrapServers, pauseMs);
    });
    const endSockets = watchSockets('net.client.socket', (socket) => {
      // Every broker of the process adds a listener.
      if (socket.getMaxListeners() > 0) socket.setMaxListeners(socket.getMaxListeners() + 1);
      socket.once('connect', () => {
        if (this.#inspection !== undefined) this.#ownPorts.add(socket.localPort);
      });
    });
    this.#endWatch = () => {
      endPauses();
      endSockets();
    };
  }

  /** Ends the watch and calls `stop`. Closing the listeners right after a pause would discard the evidence. */
  endBefore(stop: () => Promise<void>): Promise<void> {
    this.#endWatch();
    this.#isActive = false;
    return this.#inspection?.then(stop) ?? stop();
  }

  async #inspect(bootstrapServers: string, pauseMs: number): Promise<void> {
    const abandoned = await abandonedConnections();
    const ports = new Set(
      abandoned.filter(({ remotePort }) => !this.#ownPorts.has(remotePort)).map(({ localPort }) => localPort),
    );
    this.#ownPorts.clear();
    this.#inspection = undefined;

    const address = bootstrapServers.split(',').find((each) => ports.has(parseEndpoint(each)?.port));
    if (address === undefined) return;
    this.#isActive = false;
    process.emitWarning(
      `A client had to wait for the broker at ${address}, because this process's event loop was blocked for about ` +
        `${Math.round(pauseMs / 1000)} s, as by a synchronous call or a breakpoint. ${BLOCKED_BROKER_ADVICE}`,
      { type: 'OttlaWarning' },
    );
  }
}

/**
 * The kernel has queued the connections that arrived during the pause, but also those that the program opened right after
 * it, perhaps in a native library. Only a client that has already closed its side, like one of `spawnSync`, has waited.
 */
async function abandonedConnections(): Promise<Accepted[]> {
  const accepted: Accepted[] = [];
  const endWatch = watchSockets('net.server.socket', (socket) => {
    accepted.push({ socket, localPort: socket.localPort, remotePort: socket.remotePort });
  });
  await iterations(ACCEPT_ITERATIONS);
  endWatch();
  await iterations(READ_ITERATIONS);
  return accepted.filter(({ socket }) => !socket.readable);
}

function watchSockets(channelName: string, onSocket: (socket: Socket) => void): () => void {
  const channel = process.getBuiltinModule('node:diagnostics_channel').channel(channelName);
  const onMessage = (message: unknown): void => onSocket((message as { socket: Socket }).socket);
  channel.subscribe(onMessage);
  return () => channel.unsubscribe(onMessage);
}

async function iterations(count: number): Promise<void> {
  for (let done = 0; done < count; done++) await new Promise<void>((resolve) => nextIteration(resolve));
}
