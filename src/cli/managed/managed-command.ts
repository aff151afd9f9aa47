/**
 * Runs `ottla --managed`, the contract with launchers in other languages (docs/reference/launchers.md). The process prints one
 * line when it serves or has failed, and stops when its standard input closes.
 */

import { errorStack } from '../../base/error-text.ts';
import type { Logger } from '../../base/logger.ts';
import { OttlaError } from '../../base/ottla-error.ts';
import { systemClock, systemTimer } from '../../base/system.ts';
import { invalidOption } from '../../local/checked-options.ts';
import { FRONT_ENDS } from '../../local/start/front-ends.ts';
import { type PlanHooks, type StartPlan, withPlan } from '../../local/start/plan.ts';
import { StartError } from '../../node/public-errors.ts';
import type { StartCommand } from '../command-line.ts';
import { openOutput, STDERR } from '../descriptor-output.ts';
import { createLogger } from '../logger.ts';
import { prepareForLoad } from '../process-tuning.ts';
import { onStopSignals, onTermination } from '../stop-signals.ts';
import { withContainerVariables } from './container-variables.ts';
import { parseJsonOptions, readOptionsFile } from './json-options.ts';
import { firstLine, inputClosed } from './launcher-input.ts';
import { type Managed, startManaged } from './managed-start.ts';
import { failedLine, printLine, readyLine } from './ready-line.ts';

/** The launcher may be dead, so nothing else would end a start or a shutdown that hangs. */
const STOP_TIMEOUT_MS = 15_000;
/** Optional initialization is delayed by this much, so that the launcher's first calls are served first. */
const DEFERRED_INIT_DELAY_MS = 50;

export async function runManaged(command: StartCommand, hooks: PlanHooks): Promise<void> {
  const logger = createLogger({ pretty: true, descriptor: STDERR });
  let hasPrinted = false;
  const print = (line: object): void => {
    if (!hasPrinted) printLine(line);
    hasPrinted = true;
  };
  // This covers a crash and a timeout during startup.
  process.once('exit', () => print(failedLine(new StartError('The process exited before it served. See its log.'))));
  // Java's launcher sets this private variable. It cannot give a child its own process group, and the JVM's shutdown hooks
  // still need the broker after Ctrl-C.
  const onSignals = process.env['OTTLA_IGNORE_TERMINAL_SIGNALS'] === '1' ? onTermination : onStopSignals;
  const stopRequested = new Promise<string>((resolve) => {
    onSignals(systemClock, { stop: resolve, forceExit: () => process.exit(1) });
    void inputClosed(process.stdin).then(() => resolve('standard input closed'));
  });
  void stopRequested.then(() => systemTimer.schedule(STOP_TIMEOUT_MS, () => process.exit(1)));
  let managed: Managed;
  try {
    managed = await start(command, hooks, logger);
    print(await readyLine(managed, logger));
  } catch (error) {
    openOutput(STDERR).write(`ottla: ${error instanceof OttlaError ? error.message : errorStack(error)}\n`);
    print(failedLine(error));
    process.exit(1);
  }
  const { config } = managed.links().home;
  systemTimer.schedule(DEFERRED_INIT_DELAY_MS, () => prepareForLoad(config));
  await stop(managed, await stopRequested, logger);
}

async function start(command: StartCommand, hooks: PlanHooks, logger: Logger): Promise<Managed> {
  const run = (plan: StartPlan): Promise<Managed> => startManaged(plan, logger);
  const path = command.managed?.options ?? null;
  if (path === null) return withPlan(command, { ...FRONT_ENDS.managedFlags, ...hooks }, run);
  const options = parseJsonOptions(path === '-' ? await firstLine(process.stdin) : readOptionsFile(path));
  const config = { ...options.config, ...(command.logLevel && { 'ottla.log.level': command.logLevel }) };
  const adapt: PlanHooks['adapt'] = (merged) => withContainerVariables(merged, logger);
  return withPlan({ ...command, ...options, config }, { ...FRONT_ENDS.managedOptions, adapt }, run);
}

async function stop(managed: Managed, cause: string, logger: Logger): Promise<never> {
  try {
    // Data in memory ends with the process, so a controlled shutdown would only make the test runner wait.
    if (!managed.plan.ephemeral) await managed.stop();
  } catch (error) {
    logger.error('shutdown failed', { error: errorStack(error) });
    process.exit(1);
  }
  logger.info('stopped', { cause });
  process.exit(0);
}

/** Reports a usage error, which the parser has already written to standard error. */
export function reportUsageError(message: string): void {
  printLine(failedLine(invalidOption(message.replace(/^error: /, '').trim())));
}
