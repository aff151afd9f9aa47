import type { Clock } from '../base/clock.ts';

/** The signals that trigger a clean shutdown, as in Apache Kafka. SIGHUP is sent when the terminal is closed. */
export const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** The signals that a terminal sends to all its foreground processes. A JVM prints a thread dump at the last one. */
const TERMINAL_SIGNALS = ['SIGINT', 'SIGHUP', process.platform === 'win32' ? 'SIGBREAK' : 'SIGQUIT'];

/**
 * Signals within this window count as one. A single Ctrl-C can arrive twice, because the terminal sends it and npm also
 * forwards it.
 */
const DUPLICATE_SIGNAL_WINDOW_MS = 1000;

interface StopHandlers {
  readonly stop: (signal: string) => void;
  readonly forceExit: () => void;
}

/**
 * Calls `stop` on the first signal, and `forceExit` on a later signal. A later signal means that the user does not want
 * to wait for a clean shutdown. Returns a function that removes the handlers.
 */
export function onStopSignals(
  clock: Clock,
  { stop, forceExit }: StopHandlers,
  signals: readonly string[] = STOP_SIGNALS,
): () => void {
  let firstSignalMs: number | null = null;
  const handle = (signal: string): void => {
    if (firstSignalMs === null) {
      firstSignalMs = clock.monotonicMs();
      stop(signal);
      // A repeated SIGHUP does not force an exit, because closing a terminal sends SIGHUP twice: once directly, and
      // once through the shell.
    } else if (signal !== 'SIGHUP' && clock.monotonicMs() - firstSignalMs > DUPLICATE_SIGNAL_WINDOW_MS) forceExit();
  };
  for (const signal of signals) process.on(signal, handle);
  return () => {
    for (const signal of signals) process.off(signal, handle);
  };
}

/** Like `onStopSignals` for a process that leaves the terminal's signals to its parent, so only SIGTERM counts. */
export function onTermination(clock: Clock, handlers: StopHandlers): void {
  for (const signal of TERMINAL_SIGNALS) process.on(signal, () => undefined);
  onStopSignals(clock, handlers, ['SIGTERM']);
}
