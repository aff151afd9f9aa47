/** `ottla run` on the command line. */
import type { Command } from 'commander';
import { OPTION_ROWS } from '../../local/start/option-table.ts';
import { collectText } from '../start-values.ts';

export interface BrokerArguments {
  /** The template of each variable of `--env`. */
  readonly env: Readonly<Record<string, string>>;
}

export interface RunArguments extends BrokerArguments {
  readonly kind: 'run';
  /** The program and its arguments. */
  readonly words: readonly string[];
  readonly printsConsole: boolean;
}

const ONLY_FOR_START = ['--data-dir', '--no-format', '--detach', '--managed', '--options'];

/** `select` is called after the action of `start`, which validates the flags that both commands have. */
export function addRunCommand(program: Command, start: Command, select: (command: RunArguments) => void): void {
  const run: Command = program
    .command('run')
    .description('run a command with a temporary broker, and exit with its code')
    .usage('[options] -- <command...>')
    .argument('[command...]', 'it gets the address in KAFKA_BOOTSTRAP_SERVERS and KAFKA_BROKERS')
    .option('--print-console', "print the address of the broker's web console, also without a terminal");
  addBrokerOptions(run, start);
  // Flags after the program's name are its own, even if PowerShell or npx has removed the `--`.
  program.hook('preSubcommand', (_, chosen) => {
    if (chosen !== run) return;
    program.enablePositionalOptions();
    run.passThroughOptions();
  });
  run.action((words: string[]) => {
    if (!words[0]) run.error('error: name the command to run, as in: ottla run -- npm test');
    select({ kind: 'run', words, printsConsole: run.opts().printConsole === true, ...brokerArguments(run, start) });
  });
}

export function addBrokerOptions(command: Command, start: Command): void {
  command.option(
    '--env <name[=template]>',
    'also set this variable, to the address or to a template such as {host}:{port}; repeatable',
    collectText,
  );
  // This leaves out `startHelpSuffix`, because the defaults differ from those of `start`.
  const helpByUsage = new Map(OPTION_ROWS.flatMap(([, { flag }]) => (flag ? [flag] : [])));
  for (const option of start.options) {
    const description = helpByUsage.get(option.flags) ?? option.description;
    const isRefused = ONLY_FOR_START.includes(option.long!);
    const hidden = isRefused || option.long === '--ephemeral';
    command.addOption(Object.assign(Object.create(option), { description, hidden }));
    if (!isRefused) continue;
    const reason = `the broker of "ottla ${command.name()}" is temporary: it is in memory, and ends with the command`;
    command.on(`option:${option.name()}`, () =>
      command.error(
        `error: ${option.long} needs "ottla start", because ${reason}. To load data, use --from or --seed.`,
      ),
    );
  }
}

/** Runs the action of `start` with the flags of `addBrokerOptions`. */
export function brokerArguments(command: Command, start: Command): BrokerArguments {
  const { env = [], ...flags } = command.opts<{ env?: string[] }>();
  const variables = env.map((text) => {
    const [, name, template = '{bootstrapServers}'] = /^([\w.:-]+)(?:=(.*))?$/s.exec(text) ?? [];
    return [name ?? command.error('error: --env takes NAME or NAME=TEMPLATE, such as BROKER={host}:{port}.'), template];
  });
  for (const [name, value] of Object.entries(flags)) {
    start.setOptionValueWithSource(name, value, command.getOptionValueSource(name));
  }
  start.setOptionValueWithSource('ephemeral', true, 'cli').parse([], { from: 'user' });
  return { env: Object.fromEntries(variables) };
}
