import type { Chaos, ChaosOptions } from './chaos.ts';
import { TestkitError } from './errors.ts';
import type { Backend } from './operations.ts';
import { optional } from './optional.ts';

const CRASH_WAIT_MS = 10_000;
/** The run continues if the caller has not reported the end of a crash by then. */
export const CRASH_LIMIT_MS = 60_000;

/** Starts chaos. The broker cannot call a function, so this process waits for the moments at which to call `crash`. */
export async function startChaos(call: Backend, { crash, ...settings }: ChaosOptions): Promise<Chaos> {
  if (crash !== undefined && typeof crash !== 'function') {
    throw new TestkitError(
      'OTTLA_INVALID_ARGUMENT',
      'crash must be a function that kills and restarts the application.',
    );
  }
  const { id, seed } = await call('startChaos', { ...settings, crash: crash !== undefined });
  const crashes = crash === undefined ? Promise.resolve() : crashWhenDue(call, id, crash);
  // A failure ends the run at once, and `stop` reports it.
  crashes.catch(() => call('stopChaos', { id })).catch(() => undefined);
  return {
    id,
    seed,
    report: () => call('describeChaos', { id }),
    async stop(options) {
      const stopping = call('stopChaos', { ...optional(options, '{ afterFaults: 20 }'), id });
      // After any failure but a timeout the run may continue, so the crashes might never end.
      const hasEnded = await stopping.then(
        () => true,
        (error: unknown) => error instanceof TestkitError && error.code === 'OTTLA_TIMEOUT',
      );
      if (hasEnded) await crashes;
      return stopping;
    },
  };
}

async function crashWhenDue(call: Backend, id: string, crash: NonNullable<ChaosOptions['crash']>): Promise<void> {
  for (;;) {
    const { moment, running } = await call('waitForCrash', { id, timeoutMs: CRASH_WAIT_MS });
    if (!running) return;
    if (moment === null) continue;
    const finish = (): Promise<unknown> => call('finishCrash', { id, number: moment.number });
    try {
      await Promise.race([crash(moment), overdue()]);
    } catch (error) {
      await finish().catch(() => undefined);
      throw error;
    }
    await finish();
  }
}

/** The signal's timer keeps no process alive. */
function overdue(): Promise<never> {
  const message = `The crash function did not return within ${CRASH_LIMIT_MS} ms. It must return once the new process has started.`;
  return new Promise((_resolve, reject) =>
    AbortSignal.timeout(CRASH_LIMIT_MS).addEventListener('abort', () =>
      reject(new TestkitError('OTTLA_TIMEOUT', message)),
    ),
  );
}
