/**
 * `ottla/global-setup`. Vitest calls a set-up once for each project, and calls its result at the end. Jest calls each
 * set-up file once for each run, also in watch mode, and ignores its result. In both, all projects inherit the
 * variables of one process, so they share one broker.
 */

import { isDeepStrictEqual } from 'node:util';
import { printable } from '../../base/printable.ts';
import { parseShortcutMode } from '../../config/shortcut-mode.ts';
import { type BrokerInfo, enclosingBroker } from '../../toolkit/control-api/remote/enclosing-broker.ts';
import { invalidOption } from '../checked-options.ts';
import { withWayOut } from '../start/refusals.ts';
import { startBrokerProcess } from './broker-process.ts';
import { ignoredFiles, mayDependOnTestOrder, type RunnerArguments } from './project-search.ts';
import type { GlobalSetup, GlobalSetupOptions } from './setup-options.ts';
import { requestOf, type SetupRequest } from './setup-request.ts';

interface Run {
  readonly request: SetupRequest;
  /** It has an entry for each call that has not been torn down. */
  readonly callers: Set<{ readonly setup: GlobalSetup }>;
  readonly stop: () => Promise<void>;
}

let current: Run | null = null;

/** `script` is the entry point of the broker's process. */
export function createGlobalSetup(script: string, options: GlobalSetupOptions = {}): GlobalSetup {
  return async function setup(...args) {
    const runnerArguments = args as RunnerArguments;
    const [runner] = runnerArguments;
    const request = requestOf(options, runnerArguments);
    const isJestWatching = runner?.watch === true || runner?.watchAll === true;
    if (isJestWatching && [...(current?.callers ?? [])].some((caller) => caller.setup === setup)) await endRun();

    if (current === null && options.project === undefined) warnOfIgnoredFiles(runnerArguments, request);
    current ??= { request, callers: new Set(), stop: await provideBroker(script, request) };
    if (!isDeepStrictEqual(current.request, request)) {
      throw invalidOption(
        'The projects of a run share one broker, but their options or ottla.yaml files differ. Use one globalSetup in the root config, or run the projects separately. For a second broker, use Broker.start.',
      );
    }

    const run = current;
    const caller = { setup };
    run.callers.add(caller);
    return async () => {
      run.callers.delete(caller);
      if (run === current && run.callers.size === 0) await endRun();
    };
  };
}

function warnOfIgnoredFiles(args: RunnerArguments, { given }: SetupRequest): void {
  const ignored = ignoredFiles(args, given.foundProjects ?? []).join(', ');
  if (ignored === '') return;
  warn(
    `ignoring ${ignored}, because Jest's projects share one broker. To choose a file, use the set-up's option 'project'.`,
  );
  if (mayDependOnTestOrder(args))
    warn(
      'if several projects name this set-up, the order of their tests decides which ottla.yaml applies. In that case, move globalSetup to the root config, and put one ottla.yaml beside it.',
    );
}

function warnOfLateVariable({ shortcuts }: BrokerInfo): void {
  const variable = process.env['OTTLA_SHORTCUTS'];
  if (!variable || !shortcuts || variable === shortcuts.variable || parseShortcutMode(variable) === shortcuts.mode)
    return;
  warn(
    `warning: OTTLA_SHORTCUTS=${variable} has no effect, because the tests use the broker of "ottla run", which has already started. Set the variable before "ottla run".`,
  );
}

function warn(text: string): void {
  process.stderr.write(`ottla: ${printable(text)}\n`);
}

async function endRun(): Promise<void> {
  const run = current;
  current = null;
  await run?.stop();
}

/** Returns a function that undoes what this one did. */
async function provideBroker(script: string, request: SetupRequest): Promise<Run['stop']> {
  const enclosing = enclosingBroker(process.env);
  if (enclosing !== null) {
    if (isDeepStrictEqual(request, requestOf({}, []))) {
      warnOfLateVariable(enclosing);
      return async () => undefined;
    }
    warn(
      'the global set-up has its own options, so the tests use its broker and not that of "ottla run". To use one broker, move the options to ./ottla.yaml.',
    );
  }
  const broker = await startBrokerProcess(script, request).catch((error: unknown) => {
    throw withWayOut(error, { syntax: 'options', ephemeral: true });
  });
  const before = Object.fromEntries(Object.keys(broker.variables).map((name) => [name, process.env[name]]));
  setVariables(broker.variables);
  // Jest then exits after the broker has printed its last warning and freed its port.
  process.once('beforeExit', endRun);
  return () => {
    process.off('beforeExit', endRun);
    setVariables(before);
    return broker.stop();
  };
}

function setVariables(variables: NodeJS.ProcessEnv): void {
  for (const [name, value] of Object.entries(variables)) {
    if (value === undefined) delete process.env[name];
    else process.env[name] = value;
  }
}
