/** Runs `ottla check`. Standard output has only the result. */
import { isatty } from 'node:tty';
import { errorStack } from '../../base/error-text.ts';
import { OttlaError } from '../../base/ottla-error.ts';
import { printable } from '../../base/printable.ts';
import { runCheck as runExperiments } from '../../toolkit/check/check.ts';
import type { Trial } from '../../toolkit/check/trial.ts';
import type { CheckResult } from '../../toolkit/check/verdict.ts';
import { inSession } from '../../toolkit/control-api/session.ts';
import { exitCodeOf } from '../client/exit-codes.ts';
import type { CheckCommand } from '../command-line.ts';
import { openOutput, STDERR, STDOUT } from '../descriptor-output.ts';
import { exitAfterSignal } from '../run/signal-exit.ts';
import { startTemporaryBroker } from '../run/temporary-broker.ts';
import { STOP_SIGNALS } from '../stop-signals.ts';
import { isLoopback } from './dependency/address-server.ts';
import { newTrial } from './new-trial.ts';
import { resultText } from './result-text.ts';

const EXIT_CODES = { PASS: 0, FAIL: 7, INCONCLUSIVE: 8 } as const;
const REDRAW_MS = 250;
const CLEAR_LINE = '\r\x1b[K';

export async function runCheck(command: CheckCommand): Promise<never> {
  const print = (text: string) => openOutput(STDOUT).write(`${text}\n`);
  for (const signal of STOP_SIGNALS) process.on(signal, exitAfterSignal);
  try {
    const broker = await startTemporaryBroker(command.start, command);
    const result = await inSession({ cluster: broker.managed.links(), caller: 'owner' }, async (session) =>
      check(await newTrial(session, broker, command), command),
    );
    print(command.flags.json ? JSON.stringify(result) : resultText(result));
    process.exit(EXIT_CODES[result.verdict]);
  } catch (error) {
    const isForUser = error instanceof OttlaError;
    if (isForUser && command.flags.json) print(JSON.stringify({ error: { code: error.code, message: error.message } }));
    const lines = (isForUser ? error.message : errorStack(error)).split('\n');
    openOutput(STDERR).write(`ottla: ${lines.map(printable).join('\n')}\n`);
    process.exit(isForUser ? exitCodeOf(error.code) : 1);
  }
}

async function check(trial: Trial, { dependencies }: CheckCommand): Promise<CheckResult> {
  // Except on Windows, the instances have process groups of their own, which Ctrl-C does not reach.
  process.on('exit', () => void trial.service.kill().catch(() => undefined));
  process.on('exit', () => trial.feeder.abandon?.());
  const result = await runExperiments(trial).finally(showProgress(trial));
  const renamed = dependencies.find(({ host }) => !isLoopback(host));
  if (renamed === undefined || result.experiments.length > 0) return result;
  const note = `The service gets 127.0.0.1 as the host in ${renamed.name}. With TLS, it must not verify the host name.`;
  return { ...result, notes: [...result.notes, note] };
}

/** Returns a function that removes the line. */
function showProgress(trial: Trial): () => void {
  if (!isatty(STDERR) || process.env['TERM'] === 'dumb') return () => undefined;
  const terminal = openOutput(STDERR);
  let isShown = true;
  const draw = (): void => {
    if (!isShown) return;
    const { step, progress, cluster, nowMs, startMs } = trial;
    const seconds = Math.round((nowMs - startMs) / 1000);
    const line = `${seconds} s: ${step} (${progress.arrivedCount} of ${progress.cases.length} records arrived)`;
    terminal.write(CLEAR_LINE + line.slice(0, (process.stderr.columns || 80) - 1));
    cluster.session.timer.schedule(REDRAW_MS, draw);
  };
  draw();
  return () => {
    isShown = false;
    terminal.write(CLEAR_LINE);
  };
}
