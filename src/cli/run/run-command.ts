/** Runs `ottla run`. Standard input and standard output belong to the user's command. */

import { isatty } from 'node:tty';
import { convertProcessSignalToExitCode } from 'node:util';
import { errorMessage, errorStack } from '../../base/error-text.ts';
import { OttlaError } from '../../base/ottla-error.ts';
import { printable } from '../../base/printable.ts';
import { refusalText } from '../../local/start/refusals.ts';
import type { ReportLines } from '../../toolkit/client/findings/failure-findings.ts';
import { parseCursor } from '../../toolkit/control-api/events/cursor.ts';
import { eventList } from '../../toolkit/control-api/events/event-list.ts';
import { isProblem } from '../../toolkit/control-api/events/severity.ts';
import { mark } from '../../toolkit/control-api/report/marks.ts';
import { reportLines } from '../../toolkit/control-api/report/report.ts';
import { inSession } from '../../toolkit/control-api/session.ts';
import type { ReportMark } from '../../toolkit/public/explain.ts';
import type { Backend } from '../../toolkit/public/operations.ts';
import type { RunCommand } from '../command-line.ts';
import { openOutput, STDERR } from '../descriptor-output.ts';
import { portHolderNote } from '../found-broker.ts';
import type { Managed } from '../managed/managed-start.ts';
import { prepareForLoad } from '../process-tuning.ts';
import { STOP_SIGNALS } from '../stop-signals.ts';
import { type Usage, watchForClients } from './client-watch.ts';
import { runInForeground } from './foreground.ts';
import { exitAfterSignal } from './signal-exit.ts';
import { printShortcutMode, startTemporaryBroker, type TemporaryBroker } from './temporary-broker.ts';

const NO_CONSOLE = 'this broker has no console. Add --http, and do not set ottla.http.enable to false.';
const SHORTCUTS_ADVICE =
  "if this command passes on Kafka, try it with OTTLA_SHORTCUTS=minimal, which restores waits such as a new group's.";
const UNUSED_ADVICE = `\
If a tool drops KAFKA_* and OTTLA_* variables, pass them on: passThroughEnv in Turborepo, pass_env in tox.
  - If a tool replaces them from a .env file, as env-cmd does, put "ottla run" after that tool.
  - If the application reads another variable, add --env NAME.`;

export async function runWithBroker(command: RunCommand): Promise<never> {
  let isRunning = false;
  let received: NodeJS.Signals | undefined;
  for (const signal of STOP_SIGNALS)
    process.on(signal, () => {
      received = signal;
      if (!isRunning) exitAfterSignal(signal);
    });

  const usageOf = watchForClients();
  const broker = await startTemporaryBroker(command.start, command).catch(async (error: unknown) => {
    report(error instanceof OttlaError ? error.message + (await portHolderNote(error)) : errorStack(error));
    process.exit(1);
  });
  const { managed, backend, environment, httpUrl } = broker;
  printShortcutMode(managed);
  if (httpUrl !== null && (command.printsConsole || isatty(STDERR))) report(`console at ${httpUrl}`);
  else if (command.printsConsole) report(NO_CONSOLE);

  // The seeds are in place by now, so they do not count as written. The command may run many tests with their own marks.
  const start = await inSession({ cluster: managed.links(), caller: 'owner' }, (session) => mark(session, 'start'));
  isRunning = true;
  const running = runInForeground(command.words, environment);
  prepareForLoad(managed.links().home.config);
  const code = await running.catch((error: NodeJS.ErrnoException) => {
    const reasons: Record<string, string> = {
      ENOENT: 'command not found. Check its name and PATH. For shell syntax, use sh -c.',
      EACCES: 'permission denied. Check that it is an executable file.',
    };
    report(
      printable(
        `cannot run "${command.words[0]}": ${reasons[error.code ?? ''] ?? refusalText(error) ?? error.message}`,
      ),
    );
    process.exit(error.code === 'ENOENT' ? 127 : 126);
  });
  isRunning = false;

  const usage = usageOf();
  // A person who stops the command knows why its consumers have gone.
  const isReported = code !== 0 && received === undefined && usage === 'client';
  const hasProblem =
    code !== 0 && (await reportFailure(isReported ? fullReport(managed, start) : problemEvents(backend)));
  if (usage === 'client') await broker.warnOfSparedClients();
  else report(unusedWarning(broker, usage));
  if (isReported && !hasProblem && managed.links().home.config.shortcutMode === 'true') report(SHORTCUTS_ADVICE);

  if (received !== undefined && code === convertProcessSignalToExitCode(received)) exitAfterSignal(received);
  process.exit(code);
}

function unusedWarning({ ignoredPort, ignoredListeners, httpUrl }: TemporaryBroker, usage: Usage): string {
  const causes: string[] = [];
  if (usage === 'console' && httpUrl?.startsWith('https:'))
    causes.push("A client that rejects the broker's certificate looks like the browser that opened the console.");
  if (ignoredListeners !== null) causes.push(ignoredListeners);
  else if (ignoredPort !== undefined)
    causes.push(
      `"ottla run" did not use port ${ignoredPort} of the project file. If the tests connect to it, add --port ${ignoredPort}.`,
    );

  const start = 'warning: no client connected to this broker, so the command may have used another one';
  const heading = causes.length === 0 ? `${start}, such as localhost:9092.` : `${start}.`;
  const fixedAddress = ignoredListeners === null ? ' If its address is fixed, add --port.' : '';
  return [heading, ...causes, UNUSED_ADVICE + fixedAddress].join('\n  - ');
}

/** Returns whether the report has a problem. */
async function reportFailure(reporting: Promise<ReportLines>): Promise<boolean> {
  const { lines, hasProblem } = await reporting.catch((error) => ({
    lines: [`The report is not available: ${errorMessage(error)}`],
    hasProblem: false,
  }));
  if (lines.length > 0) report(['the command failed, and the broker saw this:', ...lines].join('\n  '));
  return hasProblem;
}

async function problemEvents(backend: Backend): Promise<ReportLines> {
  const problems = (await backend('events', {})).events.filter(isProblem);
  return { lines: eventList(problems, { namesBrokers: false }).map(printable), hasProblem: problems.length > 0 };
}

function fullReport({ links }: Managed, { cursor }: ReportMark): Promise<ReportLines> {
  return inSession({ cluster: links(), caller: 'owner' }, (session) =>
    reportLines(session, parseCursor(cursor), 'the command began'),
  );
}

function report(text: string): void {
  openOutput(STDERR).write(`ottla: ${text}\n`);
}
