// The exact layout of kafka-consumer-groups, and the forms of kafka-acls and kafka-configs that set-up scripts use.

import { createTopic, GROUP_PROTOCOLS, prepare, produce, step, type ToolScript } from '../tool-script.ts';

const memberIds = { without: /[\da-f-]{36}|(?<= )[\w-]{22}(?= +(\/|one))/g };
/** Kafka prints ACLs in the order of hash codes that vary between runs. */
const unordered = { without: /^ (?=\t)/gm, normalise: ['lines'] } as const;
const reset = (args: string, more = {}) => step(`--reset-offsets --group @g ${args}`, more);

const offsetsFile = (...entries: [string, number, number][]) =>
  JSON.stringify({ partitions: entries.map(([topic, partition, offset]) => ({ topic, partition, offset })) });

export const ownAdminScripts: readonly ToolScript[] = [
  {
    name: 'delete-records-refusals',
    tool: 'kafka-delete-records',
    steps: [
      createTopic('@t'),
      createTopic('@compact', 1, '--config cleanup.policy=compact'),
      produce('@t', 5),
      produce('@compact', 2),
      step('--offset-json-file {file}', {
        file: offsetsFile(['@compact', 0, 1], ['@t', 0, 3]),
        shows: /PolicyViolationException/,
        normalise: ['lines'],
      }),
      step('--offset-json-file {file}', { file: offsetsFile(['@t', 0, 1]), shows: /low_watermark: 3/ }),
      step('--offset-json-file {file}', { file: offsetsFile(['@t', 0, 2 ** 62]), shows: /OffsetOutOfRange/ }),
      step('--offset-json-file {file}', { file: '{"partitions":[{"topic":"@t","partition":0,"offset":"4"}]}' }),
      step('--offset-json-file {file}', { file: '{"partitions":[{"topic":"@t","partition":0}]}' }),
      step('--topic @t --time earliest', { run: 'kafka-get-offsets', shows: /:0:3/ }),
    ],
  },
  {
    name: 'console-protocol-settings',
    tool: 'kafka-console-consumer',
    steps: [
      createTopic('@t'),
      produce('@t', 2),
      ...[
        'group.protocol=CONSUMER group.remote.assignor=uniform',
        'group.remote.assignor=range',
        'group.protocol=consumer session.timeout.ms=10000',
        'group.protocol=consumer heartbeat.interval.ms=1000',
        'group.protocol=consumer partition.assignment.strategy=org.apache.kafka.clients.consumer.RangeAssignor',
      ].map((settings) =>
        step(`--topic @t --from-beginning --max-messages 2 ${settings.replace(/\S+/g, '--command-property $&')}`),
      ),
    ],
  },
  ...GROUP_PROTOCOLS.map(
    (protocol): ToolScript => ({
      name: `consumer-groups-active-${protocol}`,
      tool: 'kafka-consumer-groups',
      steps: [
        createTopic('@t', 3),
        produce('@t', 6),
        // A static member stays in its group after it has closed.
        prepare(
          'kafka-verifiable-consumer',
          `--topic @t --group-id @g --group-instance-id one --max-messages 6 --group-protocol ${protocol}`,
        ),
        ...['', '--verbose', '--members', '--members --verbose'].map((view) =>
          step(`--describe --group @g ${view}`, { ...memberIds, shows: /127\.0\.0\.1/ }),
        ),
        step('--describe --group @g --state --verbose'),
        step(`--list --state stable,reconciling --type ${protocol}`, { only: /^(GROUP|.*-active-).*/gm }),
        reset('--all-topics --to-earliest --execute', { shows: /inactive/ }),
        step('--delete --group @g', { shows: /GroupNotEmpty/ }),
        step('--delete-offsets --group @g --topic @t:0', { without: /(?<=SubscribedToTopicException).*/g }),
      ],
    }),
  ),
  {
    name: 'consumer-groups-layout',
    tool: 'kafka-consumer-groups',
    steps: [
      createTopic('@t'),
      produce('@t', 6),
      reset('--topic @t --shift-by 1'),
      reset('--topic @t --to-current'),
      reset('--topic @t --to-offset 99 --execute'),
      reset('--topic @t --to-datetime 2020-01-01T00:00:00.000+02'),
      reset('--topic @t --to-datetime 2999-01-01T00:00:00.000'),
      reset('--group "@a,b" --topic @t --by-duration P1D --export'),
      reset('--group "@a,b" --from-file {file} --execute', { file: '"@a,b",@t,0,2\n@g,@t,0,3\n' }),
      step('--describe --group @g --group "@a,b" --verbose', { shows: / 2 +6 +4 / }),
      step('--describe --group @g --members'),
      step('--delete-offsets --group @g --topic @t:0,7 --topic @none'),
      step('--delete --group "@a,b" --group @none'),
    ],
  },
  {
    name: 'configs-spellings',
    tool: 'kafka-configs',
    steps: [
      '--alter --entity-type users --entity-default --entity-type clients --entity-name @c --add-config producer_byte_rate=20000000',
      '--alter --user @u --client @c --add-config "producer_byte_rate = 5,consumer_byte_rate=6,request_percentage=7"',
      '--describe --user-defaults --client @c',
      '--describe --user @u --client @c',
      '--alter --user @u --add-config SCRAM-SHA-256=[iterations=8192,password=a=b,c]',
      '--alter --user @u --add-config SCRAM-SHA-512=[password=secret]',
      '--describe --user @u',
      '--alter --user @u --delete-config SCRAM-SHA-256',
      '--alter --user @u --delete-config SCRAM-SHA-256',
      '--alter --user @u --delete-config producer_byte_rate',
      '--describe --user @u',
      '--describe --topic @none',
      '--describe --topic @none --all',
      '--describe --group @none',
      '--describe --broker 77',
    ].map((args) => step(args)),
  },
  {
    name: 'acls-forms',
    tool: 'kafka-acls',
    steps: [
      step('--add --allow-principal User:a --operation read --topic @t', { shows: /Adding/ }),
      step('--list --topic @t', { until: /READ/ }),
      ...[
        '--add --allow-principal User:a --producer --consumer --idempotent --topic @t --group @g --transactional-id @x',
        '--add --allow-principal User:b --deny-principal User:c --deny-host 10.0.0.1 --topic @ --resource-pattern-type prefixed',
        '--add --allow-principal User:b --operation DescribeConfigs --operation Alter --cluster',
        '--list --topic @t --resource-pattern-type match',
        '--list --principal User:b',
        '--remove --force --allow-principal User:a --operation Write --topic @t',
        '--remove --force --allow-principal User:a --topic @t',
        '--remove --force --cluster',
        '--list',
        '--remove --force --topic @t --resource-pattern-type match',
        '--list',
        '--add --topic @t',
        '--add --allow-principal User:a',
        '--add --allow-principal User:a --operation Write --group @g',
        '--add --allow-principal User:a --consumer --topic @t',
        '--add --allow-principal User:a --topic @t --resource-pattern-type any',
      ].map((args) => step(args, unordered)),
    ],
  },
];
