/** Warns once if a client had to wait for an embedded broker because the program blocked their event loop. */
import type { Socket } from 'node:net';
import { BLOCKED_BROKER_ADVICE, watchPauses } from '../base/event-loop-pauses.ts';
import { backgroundTimer, nextIteration, systemClock } from '../base/system.ts';
import { parseEndpoint } from '../config/listeners.ts';

const PAUSE_MIN_MS = 1500;

export class BlockedClientWatch {
  readonly #endWatch: () => void;
  #inspection: Promise<void> | undefined;
  #isActive = true;

  constructor(bootstrapServers: string) {
    this.#endWatch = watchPauses(systemClock, backgroundTimer, (pauseMs) => {
      if (this.#isActive && pauseMs >= PAUSE_MIN_MS) this.#inspection ??= this.#inspect(bootstrapServers, pauseMs);
    });
  }

  /** Ends the watch and calls `stop`. Closing the listeners right after a pause would discard the evidence. */
  endBefore(stop: () => Promise<void>): Promise<void> {
    this.#endWatch();
    this.#isActive = false;
    return this.#inspection?.then(stop) ?? stop();
  }

  /** The kernel has queued the connections that arrived during the pause, so the next poll for I/O accepts them. */
  async #inspect(bootstrapServers: string, pauseMs: number): Promise<void> {
    const channel = process.getBuiltinModule('node:diagnostics_channel').channel('net.server.socket');
    const ports = new Set<number | undefined>();
    const onAccepted = (message: unknown): void => void ports.add((message as { socket: Socket }).socket.localPort);
    channel.subscribe(onAccepted);
    await new Promise<void>((resolve) => nextIteration(() => nextIteration(resolve)));
    channel.unsubscribe(onAccepted);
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
