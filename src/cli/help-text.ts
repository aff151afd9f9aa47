/** The parts of `--help` that are not generated from the options. */
import type { Command } from 'commander';
import { CLIENT_COMMANDS } from './client/command-names.ts';

/** Each example is a command and a comment, which may be empty. */
export type Examples = readonly (readonly [string, string])[];

const EXAMPLES: Readonly<Record<string, Examples>> = {
  start: [
    ['ottla', 'localhost:9092, with its data in ./data'],
    ['ottla --ephemeral --topic orders:3', 'in memory, with a topic of 3 partitions'],
    ['ottla --seed orders=orders.jsonl', 'with the records of a file'],
    ['ottla --schema orders-value=order.avsc', 'with a schema in its registry'],
    ['ottla --brokers 3', 'a cluster on the ports 9092 to 9094'],
    ['ottla --tls --user alice:secret --acl', 'with TLS, SASL and ACLs'],
    ['ottla --kerberos --user alice:secret', 'with Kerberos and a test KDC'],
    ['ottla start server.properties', 'with a Kafka configuration file'],
    ['ottla --host 0.0.0.0 --advertise localhost:29092', 'behind a port mapping'],
  ],
  run: [
    ['ottla run -- npm test', 'in memory, on a free port'],
    ['ottla run --topic orders:3 -- cargo test', 'with a topic'],
    ['ottla run --env Kafka__Servers -- dotnet test', 'with the address in another variable'],
  ],
  status: [
    ['ottla status', 'the broker started in this directory'],
    ['ottla status --port 9092 --json', 'for a script'],
  ],
  stop: [
    ['ottla stop', 'the broker started in this directory'],
    ['ottla stop --data-dir ../kafka', 'the broker that uses that directory'],
  ],
  format: [['ottla format -c server.properties -t MkU3OEVBNTcwNTJENDM2Qk --standalone', '']],
};

/** Adds examples to each command, and gives `ottla --help` the options of `start`, which is the default command. */
export function configureHelp(program: Command, start: Command): void {
  for (const command of program.commands) {
    const examples = EXAMPLES[command.name()];
    if (examples !== undefined) command.addHelpText('after', `\n${examplesText(examples)}`);
  }
  program.configureHelp({
    formatHelp: (_, help) => {
      const startHelp = start.helpInformation();
      const commands = help.visibleCommands(program).filter((command) => command.name() !== 'help');
      const { completion, ...clientCommands } = CLIENT_COMMANDS;
      const width = Math.max(...Object.keys(CLIENT_COMMANDS).map((name) => name.length));
      const row = (name: string, summary: string) => `  ${name.padEnd(width)}  ${summary}`;
      return [
        'Usage: ottla [start] [server.properties] [options]',
        '       ottla <command> [options]',
        '',
        program.description(),
        '',
        'Commands:',
        ...commands.map((command) => row(command.name(), command.description())),
        row('completion', completion),
        '',
        'Commands for a running broker:',
        ...Object.entries(clientCommands).map(([name, summary]) => row(name, summary)),
        '',
        "Kafka's common scripts run without Java, as in: ottla kafka-topics --help",
        '',
        startHelp.slice(startHelp.indexOf('Options:')).replace('Options:', 'Options of start:'),
        examplesText([
          ...EXAMPLES['start']!,
          ['ottla wait', 'until localhost:9092 accepts requests'],
          ['ottla produce greetings hello', 'write a record'],
          ['ottla consume greetings --from-beginning', 'read it'],
          EXAMPLES['stop']![0]!,
        ]),
        '',
        "'ottla <command> --help' lists the options of a command, and 'ottla --version' prints the version.",
        '',
      ].join('\n');
    },
  });
}

export function examplesText(examples: Examples): string {
  const width = Math.max(...examples.map(([command]) => command.length));
  const lines = examples.map(
    ([command, note]) => `  $ ${note === '' ? command : `${command.padEnd(width)}  # ${note}`}`,
  );
  return ['Examples:', ...lines].join('\n');
}
