import type { Clock } from '../base/clock.ts';

/** The signals that trigger a clean shutdown, as in Apache Kafka. SIGHUP is sent when the terminal is closed. */
export const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/**
 * Signals within this window count as one, because a Ctrl-C can arrive twice: from the terminal and forwarded by npm.
 */
const ONE_WISH_MS = 1000;

/** Calls `stop` on the first signal. Calls `hurry` on a later one, which means that the user does not want to wait. */
export function onStopSignals(
  clock: Clock,
  { stop, hurry }: { readonly stop: (signal: string) => void; readonly hurry: () => void },
): void {
  let askedAtMs: number | null = null;
  for (const signal of STOP_SIGNALS) {
    process.on(signal, () => {
      if (askedAtMs === null) {
        askedAtMs = clock.monotonicMs();
        stop(signal);
        // A closing terminal sends SIGHUP twice, once through the shell, so a repeated SIGHUP does not force an exit.
      } else if (signal !== 'SIGHUP' && clock.monotonicMs() - askedAtMs > ONE_WISH_MS) hurry();
    });
  }
}
