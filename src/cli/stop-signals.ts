import type { Clock } from '../base/clock.ts';

/** The signals that trigger a clean shutdown, as in Apache Kafka. SIGHUP is sent when the terminal is closed. */
export const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Signals within this window count as one, because a Ctrl-C can arrive twice: from the terminal and forwarded by npm.
 */
const DUPLICATE_SIGNAL_WINDOW_MS = 1000;

/** Calls `stop` on the first signal, and `forceExit` on a later one, which means that the user will not wait. */
export function onStopSignals(
  clock: Clock,
  { stop, forceExit }: { readonly stop: (signal: string) => void; readonly forceExit: () => void },
): void {
  let firstSignalMs: number | null = null;
  for (const signal of STOP_SIGNALS) {
    process.on(signal, () => {
      if (firstSignalMs === null) {
        firstSignalMs = clock.monotonicMs();
        stop(signal);
        // A closing terminal sends SIGHUP twice, once through the shell, so a repeated SIGHUP does not force an exit.
      } else if (signal !== 'SIGHUP' && clock.monotonicMs() - firstSignalMs > DUPLICATE_SIGNAL_WINDOW_MS) forceExit();
    });
  }
}
