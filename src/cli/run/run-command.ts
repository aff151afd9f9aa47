/** Runs `ottla run`. Standard input and standard output belong to the user's command. */
import { errorMessage, errorStack } from '../../base/error-text.ts';
import { OttlaError } from '../../base/ottla-error.ts';
import { printable } from '../../base/printable.ts';
import { isProblem } from '../../toolkit/console/events/kinds.ts';
import type { Backend } from '../../toolkit/public/operations.ts';
import type { RunCommand } from '../command-line.ts';
import { openOutput, STDERR } from '../descriptor-output.ts';
import { prepareForLoad } from '../process-tuning.ts';
import { STOP_SIGNALS } from '../stop-signals.ts';
import { exitCodeOfSignal, runInForeground } from './foreground.ts';
import { startTemporaryBroker } from './temporary-broker.ts';

const PROBLEMS_MAX = 20;

export async function runWithBroker(command: RunCommand): Promise<never> {
  let isRunning = false;
  // Unlike death by a signal, an exit removes the temporary files.
  for (const signal of STOP_SIGNALS) process.on(signal, () => isRunning || process.exit(exitCodeOfSignal(signal)));
  const { managed, backend, environment } = await startTemporaryBroker(command.start, command).catch(
    (error: unknown) => {
      report(error instanceof OttlaError ? error.message : errorStack(error));
      process.exit(1);
    },
  );
  isRunning = true;
  const running = runInForeground(command.words, environment);
  prepareForLoad(managed.links().home.config);
  const code = await running.catch((error: NodeJS.ErrnoException) => {
    const reasons: Record<string, string> = {
      ENOENT: 'command not found. Check its name and PATH. For shell syntax, use sh -c.',
      EACCES: 'permission denied. Check that it is an executable file.',
    };
    report(printable(`cannot run "${command.words[0]}": ${reasons[error.code ?? ''] ?? error.message}`));
    process.exit(error.code === 'ENOENT' ? 127 : 126);
  });
  isRunning = false;
  if (code !== 0) {
    await reportProblems(backend).catch((error) => report(`cannot read the broker's events: ${errorMessage(error)}`));
  }
  process.exit(code);
}

async function reportProblems(backend: Backend): Promise<void> {
  const problems = (await backend('events', {})).events.filter(isProblem);
  if (problems.length === 0) return;
  const lines = problems
    .slice(-PROBLEMS_MAX)
    .map(({ kind, message, count }) => printable(`  ${kind}: ${message}${count > 1 ? ` (${count} times)` : ''}`));
  const part = problems.length > lines.length ? ` (the last ${lines.length} of ${problems.length})` : '';
  report([`the command failed, and the broker saw these problems${part}:`, ...lines].join('\n'));
}

function report(text: string): void {
  openOutput(STDERR).write(`ottla: ${text}\n`);
}
