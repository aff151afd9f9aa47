import type { Clock } from '../base/clock.ts';

/** Signals that ask for a clean stop, as they do of Apache Kafka's broker. SIGHUP comes when the terminal is closed. */
export const STOP_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

/** One Ctrl-C may come twice: from the terminal, and from npm, which passes on its own. */
const ONE_WISH_MS = 1000;

/** `stop` is called once. `hurry`: the user has asked again and does not want to wait for the clean stop. */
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
        // A terminal that closes sends its signal once for the shell and once for itself; nobody waits there any more.
      } else if (signal !== 'SIGHUP' && clock.monotonicMs() - askedAtMs > ONE_WISH_MS) hurry();
    });
  }
}
