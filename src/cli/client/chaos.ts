/** `ottla chaos` */

import { type Command, InvalidArgumentError } from 'commander';
import { pause } from '../../base/abortable-waits.ts';
import { CHAOS_SEED_MAX } from '../../base/chaos-seed.ts';
import { counted, quoted } from '../../base/phrases.ts';
import { printable } from '../../base/printable.ts';
import { ottlaClient, wording } from '../../base/suggestion.ts';
import { testkitError } from '../../toolkit/client/request-errors.ts';
import { allExperiments, allKinds } from '../../toolkit/control-api/chaos/lanes.ts';
import type { ChaosKind, ChaosReport, ChaosSettings, CrashMoment } from '../../toolkit/public/chaos.ts';
import { startChaos } from '../../toolkit/public/chaos-handle.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import { STDERR } from '../descriptor-output.ts';
import { addExamples, defaultSubcommand, type Select } from './client-command.ts';
import type { Context } from './context.ts';
import { waitLimitMs } from './fault.ts';
import { given, oneOf, wholeNumber } from './flags/flag-values.ts';
import { interruptibly } from './interruption.ts';

interface StopFlags {
  readonly afterFaults?: number;
  readonly timeout?: number;
}

const POLL_MS = 250;

export function defineChaos(chaos: Command, select: Select): void {
  defaultSubcommand(chaos, 'status')
    .description('show the current or the last run, with the faults that hit (the default)')
    .action(() => select(status));

  const kinds = chaos
    .createOption('--kinds <kind,…>', 'only these kinds of faults')
    .choices(allKinds())
    .argParser(collectKinds);
  chaos
    .command('start')
    .description('start a seeded schedule of faults, and print its seed')
    .option(
      '--seed <number>',
      'the same seed gives the same schedule (default: random)',
      wholeNumber(0, CHAOS_SEED_MAX),
    )
    .option('--client-id <id>', 'affect only the clients with this ID')
    .option('--group <group>', 'affect only this group and its clients')
    .option('--topic <topic>', 'affect only this topic and its groups')
    .addOption(kinds)
    .option('--experiments <name,…>', 'only these directed experiments, and no random faults', (text) =>
      text === '' ? [] : text.split(',').map((name) => oneOf(allExperiments())(name.trim())),
    )
    .option(
      '--intensity <gentle|normal|harsh>',
      'how often faults hit (default normal)',
      oneOf(['gentle', 'normal', 'harsh']),
    )
    .option(
      '--crash <command>',
      'stay attached, and run this shell command to kill and restart the application',
      shellCommand,
    )
    .action(({ crash, ...settings }: ChaosSettings & { crash?: string }) => {
      if (crash === undefined && settings.kinds?.includes('crash'))
        chaos.error('error: the kind crash needs --crash <command>.');
      select((context) => (crash === undefined ? start(context, settings) : startAttached(context, settings, crash)));
    });

  chaos
    .command('stop')
    .description('stop the run, and print the faults that hit')
    .option('--after-faults <count>', 'first wait until this many faults have hit', wholeNumber(0))
    .option('--timeout <seconds>', 'stop waiting after this many seconds (default 60, at most 600)', waitLimitMs)
    .action((flags: StopFlags) => select((context) => stop(context, flags)));

  addExamples(chaos, [
    ['ottla chaos start --seed 7 --group billing', ''],
    ["ottla chaos start --crash './kill-and-restart.sh'", 'until Ctrl-C or "ottla chaos stop"'],
    ['ottla chaos', 'the faults so far, as calls for a test'],
    ['ottla chaos stop --after-faults 20', ''],
  ]);
}

function collectKinds(text: string, kinds: ChaosKind[] = []): ChaosKind[] {
  return [...kinds, ...text.split(',').map((kind) => oneOf(allKinds())(kind.trim()))];
}

/** An unset shell variable would otherwise give a run that reports crashes and has none. */
function shellCommand(text: string): string {
  if (text.trim() === '')
    throw new InvalidArgumentError('It must be a command that kills and restarts the application.');
  return text;
}

async function status({ http, output }: Context): Promise<void> {
  const found = await http('chaosStatus', {});
  if (found.run === null)
    await output.done(found, wording`Chaos is off. Start it with: ${ottlaClient('chaos', 'start')}`);
  else await output.result(found, reportLines(found.run));
}

async function start({ http, output }: Context, settings: ChaosSettings): Promise<void> {
  const run = await http('startChaos', settings);
  await output.result(run, [output.isTerminal ? `Started chaos with seed ${run.seed}.` : String(run.seed)]);
}

async function stop({ http, output }: Context, { afterFaults, timeout }: StopFlags): Promise<void> {
  const { run } = await http('chaosStatus', {});
  if (run === null) {
    throw testkitError(
      'OTTLA_NOT_FOUND',
      wording`Chaos has not run since the start or the last reset. Start it with: ${ottlaClient('chaos', 'start')}`,
    );
  }
  const report = await http('stopChaos', { id: run.id, ...given({ afterFaults, timeoutMs: timeout }) });
  await output.result(report, reportLines(report));
}

function startAttached({ http, output, session }: Context, settings: ChaosSettings, command: string): Promise<void> {
  const crash = (moment: CrashMoment): Promise<void> => {
    output.hint(`Crash ${moment.number}: ${moment.description}`);
    return runCrashCommand(command, moment);
  };
  return interruptibly(output, async (interrupted) => {
    const run = await startChaos(http, { ...settings, crash });
    output.hint(
      wording`Started chaos with seed ${run.seed}. Stop it with Ctrl-C, or with: ${ottlaClient('chaos', 'stop')}`,
    );
    while (!interrupted.aborted && (await run.report()).state === 'running') await pause(session, POLL_MS);
    const report = await run.stop();
    await output.result(report, reportLines(report));
  });
}

/** The command's output goes to standard error, so that standard output has only the report. */
function runCrashCommand(command: string, { number, clientId, group }: CrashMoment): Promise<void> {
  const { spawn } = process.getBuiltinModule('node:child_process');
  // Clients choose these names, so they are never part of the command. A variable cannot hold a null character.
  const env = {
    ...process.env,
    CRASH_NUMBER: String(number),
    CRASH_CLIENT_ID: printable(clientId),
    CRASH_GROUP: printable(group ?? ''),
  };
  return new Promise((resolve, reject) => {
    const fail = (outcome: string): void =>
      reject(new TestkitError('OTTLA_REQUEST_FAILED', `Chaos has stopped, because the command of --crash ${outcome}.`));
    spawn(command, { shell: true, env, stdio: ['ignore', STDERR, STDERR] })
      .once('error', ({ message }) => fail(`could not be started: ${message}`))
      .once('exit', (code, signal) => {
        if (code === 0) resolve();
        else fail(code === null ? `was ended by ${signal}` : `exited with code ${code}`);
      });
  });
}

/** The whole report is JavaScript, so any part of it can be pasted into a test. */
function reportLines(report: ChaosReport): string[] {
  const { state, seed, intensity, faultCount, faults, startTime } = report;
  const comment = (text: string): string => `// ${printable(text)}`;
  const scope = (['clientId', 'group', 'topic'] as const).flatMap((key) =>
    report[key] === null ? [] : `, ${key} ${quoted(report[key])}`,
  );
  return [
    comment(
      `Chaos ${state === 'running' ? 'is running' : 'has stopped'}: seed ${seed}, intensity ${intensity}${scope.join('')}.`,
    ),
    comment(
      `${counted(faultCount, 'fault')} hit.${faults.length < faultCount ? ` These are the last ${faults.length}.` : ''}`,
    ),
    ...(report.commitIntervalMs !== null
      ? [comment(`The application commits every ${report.commitIntervalMs} ms.`)]
      : []),
    ...report.experiments.map((each) => comment(`Experiment ${each.name}, ${each.state}: ${each.description}`)),
    ...faults.flatMap(({ number, time, description, call }) => [
      comment(`${number}. After ${((time - startTime) / 1000).toFixed(1)} s: ${description}`),
      call,
    ]),
  ];
}
