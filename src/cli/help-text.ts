/** The parts of `--help` that are not generated from the options. */
import type { Command, Option } from 'commander';
import { CLIENT_COMMANDS } from './client/command-names.ts';

/** Each example is a command and a comment, which may be empty. */
export type Examples = readonly (readonly [string, string])[];

const EXAMPLES: Readonly<Record<string, Examples>> = {
  start: [
    ['ottla', 'localhost:9092, with its data in ./data'],
    ['ottla --ephemeral --topic orders:3', 'in memory, with a topic of 3 partitions'],
    ['ottla --seed orders=orders.jsonl', 'with the records of a file'],
    ['ottla --schema orders-value=order.avsc', 'with a schema in its registry'],
    ['ottla start --detach', 'in the background'],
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

/** With the lines around them, these fill the first screen of `ottla --help`, which has 24 lines of 80 columns. */
const FIRST_EXAMPLES: Examples = [
  ['ottla', 'start a broker, until Ctrl-C'],
  ['ottla --ephemeral --topic orders:3', 'in memory, with 3 partitions'],
  ['ottla produce orders hello', 'write a record'],
  ['ottla consume orders --from-beginning', 'read it'],
  ['ottla topics', 'list the topics'],
  ['ottla groups', 'list the groups and their lag'],
  ['ottla explain', 'see why a consumer gets nothing'],
  ['ottla events', 'see what happened, and why'],
  ['ottla run -- npm test', 'test with a temporary broker'],
  ['ottla check orders paid -- npm start', 'see if a service loses records'],
];

/** Each heading has the names that it lists, in order and separated by spaces. */
type Groups = Readonly<Record<string, string>>;

const COMMAND_GROUPS: Groups = {
  'Commands to run a broker:': 'start run wait status stop format',
  'Commands to work with data:': 'topics produce consume copy groups schemas',
  'Commands to find a problem:': 'explain events advice clients cluster transactions',
  'Commands to test failures:': 'check verify fault chaos broker kdc logins',
  'Commands to control the state of a test:': 'snapshot reset advance',
  'Commands to manage settings and access:': 'configs users acls quotas',
};

const FLAG_GROUPS: Groups = {
  'Options to configure the broker:': 'brokers emulate no-shortcuts chaos override project no-project log-level',
  'Options to accept connections:': 'port host advertise http metrics-port',
  'Options to store data:': 'data-dir ephemeral no-format release-version',
  'Options to start with topics and records:': 'topic seed partitioner from',
  'Options to serve schemas:':
    'schema schema-dir schema-import-dir schema-exclude schema-export registry no-registry registry-port',
  'Options to secure the broker:': 'tls user acl acl-file kerberos aws-iam oidc',
  'Options to start from another program:': 'detach managed options',
};

/** Adds examples to each command, and groups the flags of a start by task. */
export function configureHelp(program: Command): void {
  for (const command of program.commands) {
    const examples = EXAMPLES[command.name()];
    if (examples !== undefined) command.addHelpText('after', `\n${examplesText(examples)}`);
    if (['start', 'run', 'check'].includes(command.name())) command.configureHelp({ groupItems: groupFlags });
  }

  program.configureHelp({
    formatHelp: (_, help) => {
      const defined = help.visibleCommands(program).filter((command) => command.name() !== 'help');
      const summaries = new Map([
        ...defined.map((command) => [command.name(), command.description()] as const),
        ...Object.entries(CLIENT_COMMANDS),
      ]);
      const width = Math.max(...[...summaries.keys()].map((name) => name.length));
      const rows = new Map([...summaries].map(([name, summary]) => [name, `  ${name.padEnd(width)}  ${summary}`]));
      const { sections, others } = grouped(rows, COMMAND_GROUPS);

      return [
        'Usage: ottla [start] [server.properties] [options]',
        '       ottla <command> [options]',
        '',
        program.description(),
        'By default, it serves Kafka clients, a web console and a schema registry on',
        'localhost:9092, and keeps its data in ./data.',
        '',
        examplesText(FIRST_EXAMPLES),
        '',
        "'ottla <command> --help' lists a command's options and more examples.",
        "If you are new to Kafka, read docs/start/tutorial.md in Ottla's repository.",
        '',
        ...sections.flatMap(([heading, lines]) => [heading, ...lines, '']),
        'Other commands:',
        ...others,
        '',
        "Kafka's common scripts run without Java, as in: ottla kafka-topics --help",
        "'ottla start --help' lists the options of a broker.",
        "'ottla --version' prints the version.",
        '',
      ].join('\n');
    },
  });
}

/** The flags that only `run` or `check` has are in no group, and come first. */
function groupFlags<Flag extends Command | Option>(_all: Flag[], visible: Flag[]): Map<string, Flag[]> {
  const { sections, others } = grouped(new Map(visible.map((flag) => [flag.name(), flag])), FLAG_GROUPS);
  return new Map([['Options:', others], ...sections]);
}

function grouped<Item>(items: Map<string, Item>, groups: Groups): { sections: [string, Item[]][]; others: Item[] } {
  const sections = Object.entries(groups).map(([heading, names]): [string, Item[]] => [
    heading,
    names.split(' ').flatMap((name) => items.get(name) ?? []),
  ]);
  const listed = sections.flatMap(([, members]) => members);
  return { sections, others: [...items.values()].filter((item) => !listed.includes(item)) };
}

export function examplesText(examples: Examples): string {
  const width = Math.max(...examples.map(([command]) => command.length));
  const lines = examples.map(
    ([command, note]) => `  $ ${note === '' ? command : `${command.padEnd(width)}  # ${note}`}`,
  );
  return ['Examples:', ...lines].join('\n');
}
