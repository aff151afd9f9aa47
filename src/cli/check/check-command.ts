/** Runs `ottla check`. Standard output has only the result. */
import { isatty } from 'node:tty';
import { errorMessage, errorStack } from '../../base/error-text.ts';
import { OttlaError } from '../../base/ottla-error.ts';
import { counted } from '../../base/phrases.ts';
import { printable } from '../../base/printable.ts';
import { isRetriable } from '../../toolkit/client/request-errors.ts';
import { isProblem } from '../../toolkit/console/events/kinds.ts';
import { inSession } from '../../toolkit/control-api/session.ts';
import { exitCodeOf } from '../client/exit-codes.ts';
import type { CheckCommand } from '../command-line.ts';
import { openOutput, STDERR, STDOUT } from '../descriptor-output.ts';
import { exitAfterSignal } from '../run/signal-exit.ts';
import { startTemporaryBroker } from '../run/temporary-broker.ts';
import { STOP_SIGNALS } from '../stop-signals.ts';
import { unreachable } from './dependency/dependency.ts';
import { runExperiments } from './experiments.ts';
import { Trial } from './trial.ts';
import {
  type CheckResult,
  EXIT_CODES,
  type ExperimentResult,
  type Finding,
  Inconclusive,
  resultText,
} from './verdict.ts';
import { createTopics } from './warm-up.ts';

const REDRAW_MS = 250;
const CLEAR_LINE = '\r\x1b[K';
const PROBLEMS_MAX = 5;

export async function runCheck(command: CheckCommand): Promise<never> {
  const print = (text: string) => openOutput(STDOUT).write(`${text}\n`);
  for (const signal of STOP_SIGNALS) process.on(signal, exitAfterSignal);
  try {
    const broker = await startTemporaryBroker(command.start, command);
    const result = await inSession({ cluster: broker.managed.links(), caller: 'owner' }, (session) =>
      check(new Trial(session, broker, command)),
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

async function check(trial: Trial): Promise<CheckResult> {
  const { service, backend, session, feeder, dependencies, startMs } = trial;
  await createTopics(trial);
  await feeder.prepare();
  for (const { address, proxy } of dependencies)
    Object.assign(service.environment, address.through(await proxy.listen()));
  // Except on Windows, the instances have process groups of their own, which Ctrl-C does not reach.
  process.on('exit', () => void service.kill().catch(() => undefined));
  process.on('exit', () => feeder.abandon?.());
  const experiments: ExperimentResult[] = [];
  const hideProgress = showProgress(trial, startMs);
  const finding = await runExperiments(trial, experiments)
    .catch((error: unknown): Finding => {
      if (!(error instanceof Inconclusive) && !isRetriable(error)) throw error;
      const { missing, message } =
        error instanceof Inconclusive ? (unreachable(dependencies) ?? error) : brokerUnavailable(trial, error);
      return { verdict: 'INCONCLUSIVE', cause: missing, summary: message, timeline: [], remedy: null };
    })
    .finally(hideProgress);
  const isInconclusive = finding.verdict === 'INCONCLUSIVE';
  const showsEvents = isInconclusive && experiments.length === 0 && finding.cause !== 'broker-unavailable';
  const events = showsEvents ? (await backend('events', {})).events : [];
  // The check itself removes the members of dead processes.
  const problems = events.filter((each) => isProblem(each) && each.details['cause'] !== 'chaos').slice(-PROBLEMS_MAX);
  const notes = problems.map(({ message }) => `The broker saw: ${message}`);
  if (isInconclusive && finding.cause !== 'partial' && finding.cause !== 'experiment-missed') {
    notes.push(...(trial.atStandstill?.findings ?? (await trial.findingLines(problems.map(({ kind }) => kind)))));
  }
  const renamed = dependencies.find(({ address }) => !/^(localhost|127\.0\.0\.1|::1)$/i.test(address.host));
  if (isInconclusive && experiments.length === 0 && renamed !== undefined) {
    notes.push(
      `The service gets 127.0.0.1 as the host in ${renamed.address.name}. With TLS, it must not verify the host name.`,
    );
  }
  if (service.exitCount > 0 && !isInconclusive && finding.output === undefined) {
    notes.push(
      `The service exited ${counted(service.exitCount, 'time')} and was restarted, so it needs a supervisor in production.`,
    );
  }
  if (finding.verdict === 'PASS') {
    const risk = (await backend('advice', {})).find(({ kind }) => kind === 'acks-below-all');
    if (risk !== undefined) notes.push(`No broker was crashed. ${risk.evidence} ${risk.risk} ${risk.remedy}`);
  }
  await service.kill().catch(() => notes.push('A process of the service could not be ended.'));
  return {
    ...finding,
    partial: finding.partial ?? false,
    experiments,
    outputs: trial.outputs.counts(trial.progress.cases),
    groups: trial.progress.groups.map(({ id }) => id),
    commitIntervalMs: trial.commitIntervalMs,
    durationMs: Math.round(session.clock.monotonicMs() - startMs),
    notes,
    output: finding.output ?? (isInconclusive ? (trial.atStandstill?.output ?? service.lastLines) : []),
  };
}

function brokerUnavailable({ step }: Trial, error: unknown): Inconclusive {
  return new Inconclusive(
    'broker-unavailable',
    `the check's own broker stopped responding during ${step}. ${errorMessage(error)} If the machine is overloaded, run the check again with less load.`,
  );
}

/** Returns a function that removes the line. */
function showProgress(trial: Trial, startMs: number): () => void {
  if (!isatty(STDERR) || process.env['TERM'] === 'dumb') return () => undefined;
  const terminal = openOutput(STDERR);
  let isShown = true;
  const draw = (): void => {
    if (!isShown) return;
    const { step, progress, session } = trial;
    const seconds = Math.round((session.clock.monotonicMs() - startMs) / 1000);
    const line = `${seconds} s: ${step} (${progress.arrivedCount} of ${progress.cases.length} records arrived)`;
    terminal.write(CLEAR_LINE + line.slice(0, (process.stderr.columns || 80) - 1));
    session.timer.schedule(REDRAW_MS, draw);
  };
  draw();
  return () => {
    isShown = false;
    terminal.write(CLEAR_LINE);
  };
}
