/** Lets a command finish its work in flight at Ctrl-C. */
import { systemClock } from '../../base/system.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import { onStopSignals } from '../stop-signals.ts';
import type { Output } from './output/output.ts';

/**
 * Runs `work` with a signal that aborts at a stop signal. When the work has settled, the process ends by that signal, as
 * it would without a handler. A shell then stops its script, and a write to a full pipe cannot keep the process alive.
 */
export async function interruptibly(output: Output, work: (interrupted: AbortSignal) => Promise<void>): Promise<void> {
  const interrupted = new AbortController();
  const { signal } = interrupted;
  const end = (): void => {
    removeHandlers();
    // Windows cannot send SIGHUP.
    if (signal.aborted) process.kill(process.pid, process.platform === 'win32' ? 'SIGTERM' : signal.reason);
  };
  const removeHandlers = onStopSignals(systemClock, { stop: (name) => interrupted.abort(name), forceExit: end });
  try {
    await work(signal);
  } catch (error) {
    if (!signal.aborted) throw error;
    if (error instanceof TestkitError) output.error(error);
  } finally {
    output.clearProgress();
    end();
  }
}
