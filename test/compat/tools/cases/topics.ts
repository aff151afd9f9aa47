// kafka-topics, kafka-configs, kafka-client-metrics.

import { createTopic, step, type ToolScript, type ToolStep } from '../tool-script.ts';

const sorted = { normalise: ['lines'] } as const;

const topics: ToolScript[] = [
  {
    name: 'topics-life',
    tool: 'kafka-topics',
    steps: [
      step('--create --topic @a --partitions 2 --config retention.ms=60000'),
      step('--create --topic @a'),
      step('--create --topic @b --replica-assignment 1,1,1'),
      step('--describe --topic @.* --partition-size-limit-per-response 1'),
      step('--list --topic @[ab]'),
      step('--alter --topic @a --partitions 3 --replica-assignment 1,1,1'),
      step('--alter --topic @a --partitions 4 --replica-assignment 1,1,1,7'),
      step('--describe --topic @a'),
      step('--delete --topic @a'),
      step('--delete --topic @a'),
      step('--describe --topic @a'),
      step('--list --topic @.*'),
    ],
  },
  {
    name: 'topics-options',
    tool: 'kafka-topics',
    steps: [
      step('--create --topic @plain'),
      step(
        '--create --topic @shaped --partitions 3 --replication-factor 1 --config retention.ms=600000 --config cleanup.policy=compact,delete',
      ),
      step('--create --topic @assigned --replica-assignment 1,1'),
      ...['plain', 'shaped', 'assigned'].map((topic) => step(`--describe --topic @${topic}`)),
      step('--describe --topics-with-overrides --topic @pl.*|@sh.*'),
      step('--list', { shows: /shaped/ }),
      step('--list --exclude-internal --topic @sha.*'),
      ...['under-replicated', 'unavailable', 'under-min-isr', 'at-min-isr'].map((filter) =>
        step(`--describe --${filter}-partitions`, sorted),
      ),
      step('--alter --topic @plain --partitions 4'),
      step('--describe --topic @plain'),
      step('--alter --topic @plain --partitions 2'),
      step('--alter --topic @plain --partitions 4'),
      step('--create --topic @plain --if-not-exists'),
      step('--alter --topic @none --partitions 9 --if-exists'),
      step('--delete --topic @none --if-exists'),
      step('--describe --topic @none --if-exists'),
      step('--delete --topic @shaped'),
      step('--delete --topic @ass.*'),
      step('--list'),
      step('--create --topic @shaped'),
      step('--describe --topic @shaped'),
    ],
  },
  {
    name: 'topics-refused',
    tool: 'kafka-topics',
    steps: [
      step('--create'),
      step('--create --topic @x --partitions none'),
      step('--create --topic @x --replication-factor 0'),
      step('--create --topic @x --partitions -1'),
      step('--create --topic @x --replica-assignment 1:1'),
      step('--create --topic @x --replica-assignment 1,1:2'),
      step('--create --topic @x --replica-assignment 1 --partitions 1'),
      step('--create --topic @x --config retention.ms'),
      step('--create --topic "" '),
      step('--create --topic __cluster_metadata'),
      step('--create --topic bad/name'),
      step(`--create --topic ${'n'.repeat(250)}`),
      step('--create --topic ..'),
      createTopic('@co_llide'),
      step('--create --topic @co.llide'),
      step('--create --topic @x --partitions 0'),
      step('--create --topic @x --replication-factor 3'),
      step('--create --topic @x --replica-assignment 7'),
      step('--create --topic @x --config no.such.setting=1'),
      step('--create --topic @x --config retention.ms=soon'),
      step('--create --topic @x --config segment.bytes=5'),
      step('--alter --topic @x --partitions 2'),
      step('--alter --topic @x --config retention.ms=1'),
      step('--describe --topic-id AAAAAAAAAAAAAAAAAAAAAA'),
      step('--describe --topic-id nonsense'),
      step('--describe --topic-id hloYyovRSj-Y0Z7LtQuJ3A'),
      step('--list --describe'),
      step(''),
    ],
  },
  {
    name: 'topics-without-broker',
    tool: 'kafka-topics',
    steps: [
      step('--list', { server: 'none' }),
      step('--version', { server: 'none' }),
      step('--describe --under-replicated-partitions --unavailable-partitions'),
      step('--list --command-config /no/such/file'),
    ],
  },
  {
    name: 'topics-factor-two',
    tool: 'kafka-topics',
    steps: [step('--create --topic @a --replication-factor 1'), step('--describe --at-min-isr-partitions --topic @a')],
  },
];

const topicEntity = '--entity-type topics --entity-name @t';

/** Applies each change and describes the entity after it. */
const altered = (entity: string, ...changes: string[]): ToolStep[] =>
  changes.flatMap((change) => [step(`${entity} --alter ${change}`), step(`${entity} --describe`, sorted)]);

/** Sets quotas, and deletes them again. */
function quotasOf(entity: string, quotas: string): ToolStep[] {
  const names = quotas.replace(/=[^,]*/g, '');
  return [
    step(`${entity} --alter --add-config ${quotas}`),
    step(`${entity} --describe`, { ...sorted, shows: new RegExp(names.split(',')[0]!) }),
    ...altered(entity, `--delete-config ${names}`),
  ];
}

/** The settings that hold a broker's own addresses and directories. */
const OWN_SETTINGS =
  /^ {2}(advertised\.listeners|controller\.quorum\.|listeners|log\.dirs?|metadata\.log\.dir)\S*=.*$/gm;

const configs: ToolScript[] = [
  {
    name: 'configs-topic',
    tool: 'kafka-configs',
    steps: [
      createTopic('@t'),
      step(`${topicEntity} --alter --add-config retention.ms=1000,segment.ms=5000`),
      step(`${topicEntity} --describe`, sorted),
      step('--topic @t --describe', sorted),
      step(`${topicEntity} --alter --add-config-file {file}`, {
        file: 'cleanup.policy=compact,delete\nmin.cleanable.dirty.ratio=0.7\n',
      }),
      step('--topic @t --describe', sorted),
      step('--topic @t --alter --delete-config retention.ms,segment.ms'),
      step('--topic @t --describe', sorted),
      step('--topic @t --alter --add-config retention.ms=5 --delete-config retention.ms'),
      step('--topic @t --alter --add-config "retention.ms= 7 "'),
      step('--topic @t --alter --add-config cleanup.policy=nonsense'),
      step('--topic @t --alter --add-config segment.bytes=-5'),
      step('--topic @t --alter --delete-config no.such.setting'),
      step('--topic @t --alter --add-config no.such.setting=1'),
      step('--topic @t --alter --add-config retention.ms=soon'),
      step('--topic @t --alter --add-config min.cleanable.dirty.ratio=2'),
      step('--topic @t --alter --add-config compression.type=rar'),
      step('--topic @t --alter --delete-config retention.bytes'),
      step('--topic @missing --describe'),
      step('--topic @t --alter'),
      step('--topic @missing --alter --add-config retention.ms=5'),
      step('--entity-type nonsense --describe'),
      step('--entity-type topics --entity-default --describe'),
    ],
  },
  {
    name: 'configs-topic-all',
    tool: 'kafka-configs',
    steps: [
      createTopic('@t'),
      step('--topic @t --describe --all', sorted),
      ...altered(
        '--topic @t',
        '--add-config retention.ms=1000000,max.message.bytes=2000000',
        '--add-config cleanup.policy=[compact,delete]',
        '--add-config compression.type=zstd --delete-config max.message.bytes',
        '--delete-config retention.ms,cleanup.policy',
      ),
      step('--topic @t --describe --all', { ...sorted, shows: /compression\.type=zstd/ }),
      step('--entity-type topics --describe', sorted),
    ],
  },
  {
    name: 'configs-broker-all',
    tool: 'kafka-configs',
    steps: [
      createTopic('@t'),
      ...altered(
        '--broker 1',
        '--add-config log.cleaner.threads=2,message.max.bytes=1500000',
        '--delete-config log.cleaner.threads',
      ),
      ...altered(
        '--broker-defaults',
        '--add-config log.retention.bytes=100000000',
        '--delete-config log.retention.bytes',
      ),
      step('--topic @t --describe --all', { ...sorted, shows: /max\.message\.bytes=1500000/ }),
      ...altered('--broker 1', '--delete-config message.max.bytes'),
      step('--broker 1 --describe --all', { ...sorted, without: OWN_SETTINGS, shows: /log\.retention\.hours=168/ }),
      step('--broker 1 --alter --add-config node.id=2'),
      step('--broker 1 --alter --add-config log.retention.ms=soon'),
      step('--broker-defaults --alter --add-config advertised.listeners=PLAINTEXT://x:1'),
    ],
  },
  {
    name: 'configs-broker',
    tool: 'kafka-configs',
    steps: [
      step('--broker 1 --describe', sorted),
      step('--broker 1 --alter --add-config log.cleaner.threads=2'),
      step('--broker 1 --describe', sorted),
      step('--broker-defaults --alter --add-config max.connections=5000'),
      step('--broker-defaults --describe', sorted),
      step('--broker 1 --alter --delete-config log.cleaner.threads'),
      step('--broker-defaults --alter --delete-config max.connections'),
      step('--broker-defaults --describe', sorted),
      step('--broker 7 --describe', { server: 'none' }),
      step('--broker nonsense --describe'),
      step('--broker 1 --alter --add-config no.such.setting=5'),
      step('--broker 1 --alter --delete-config no.such.setting'),
      step('--broker 1 --alter --add-config broker.rack=a'),
    ],
  },
  {
    name: 'configs-broker-no-cleaner',
    tool: 'kafka-configs',
    steps: [step('--broker 1 --alter --add-config log.cleaner.threads=0')],
  },
  {
    name: 'configs-broker-logger',
    tool: 'kafka-configs',
    steps: [
      step('--broker-logger 1 --alter --add-config root=WARN'),
      step('--broker-logger 1 --alter --add-config root=LOUD'),
      step('--broker-logger 1 --alter --add-config no.such.logger=DEBUG'),
      step('--broker-logger 1 --alter --delete-config root'),
      step('--entity-type broker-loggers --describe'),
      step('--broker-logger 1 --alter --add-config root=INFO'),
    ],
  },
  {
    name: 'configs-group',
    tool: 'kafka-configs',
    steps: [
      step('--group @g --alter --add-config consumer.session.timeout.ms=46000'),
      step('--group @g --describe'),
      step('--group @g --describe --all', sorted),
      step('--group @g --alter --add-config consumer.session.timeout.ms=1'),
      step('--group @g --alter --add-config nonsense=1'),
      step('--group @g --alter --delete-config consumer.session.timeout.ms'),
      step('--group @g --describe'),
      ...altered(
        '--group @h',
        '--add-config consumer.session.timeout.ms=50000,consumer.heartbeat.interval.ms=6000',
        '--add-config consumer.session.timeout.ms=1',
        '--delete-config consumer.session.timeout.ms,consumer.heartbeat.interval.ms',
      ),
      step('--entity-type groups --describe', sorted),
    ],
  },
  {
    name: 'configs-client-metrics',
    tool: 'kafka-configs',
    steps: [
      step('--client-metrics @m --alter --add-config interval.ms=1000,metrics=[a.,b.]'),
      step('--client-metrics @m --describe', sorted),
      step('--client-metrics @m --alter --add-config interval.ms=5'),
      step('--client-metrics @m --alter --add-config match=nonsense=.*'),
      step('--client-metrics @m --alter --delete-config interval.ms,metrics'),
      step('--client-metrics @m --describe', sorted),
    ],
  },
  {
    name: 'configs-quotas',
    tool: 'kafka-configs',
    steps: [
      step('--user anna --alter --add-config producer_byte_rate=1024,consumer_byte_rate=2048'),
      step('--user anna --client web --alter --add-config request_percentage=50'),
      step('--user anna --client web --describe'),
      step('--client web --alter --add-config controller_mutation_rate=10'),
      step('--client-defaults --alter --add-config producer_byte_rate=1e9'),
      step('--client-defaults --describe'),
      step('--user-defaults --alter --add-config request_percentage=200'),
      step('--entity-type clients --describe', sorted),
      step('--entity-type users --entity-type clients --describe', sorted),
      step('--ip 10.0.0.1 --alter --add-config connection_creation_rate=10'),
      step('--ip 10.0.0.1 --describe'),
      step('--ip no.such.host.invalid --alter --add-config connection_creation_rate=10'),
      step('--ip-defaults --alter --add-config connection_creation_rate=1000'),
      step('--entity-type ips --describe', sorted),
      step('--user anna --alter --add-config nonsense=1'),
      step('--user anna --alter --add-config producer_byte_rate=-1'),
      step('--user anna --alter --add-config producer_byte_rate=many'),
      step('--user anna --alter --delete-config producer_byte_rate,consumer_byte_rate'),
      step('--user anna --client web --alter --delete-config request_percentage'),
      step('--client web --alter --delete-config controller_mutation_rate'),
      step('--client-defaults --alter --delete-config producer_byte_rate'),
      step('--user-defaults --alter --delete-config request_percentage'),
      step('--ip 10.0.0.1 --alter --delete-config connection_creation_rate'),
      step('--ip-defaults --alter --delete-config connection_creation_rate'),
    ],
  },
  {
    name: 'configs-quota-entities',
    tool: 'kafka-configs',
    steps: [
      ...quotasOf('--client nobody', 'producer_byte_rate=10000'),
      ...quotasOf('--client-defaults', 'consumer_byte_rate=1000000000'),
      ...quotasOf('--user "no body"', 'request_percentage=12.5'),
      ...quotasOf('--user-defaults', 'controller_mutation_rate=1000000'),
      ...quotasOf('--user nobody --client-defaults', 'producer_byte_rate=2000,consumer_byte_rate=3000'),
      ...quotasOf('--ip 127.0.0.99', 'connection_creation_rate=100000'),
      ...quotasOf('--ip-defaults', 'connection_creation_rate=1000000'),
      step('--client x --alter --add-config no_such_rate=1'),
      step('--user x --alter --add-config producer_byte_rate=1.5'),
    ],
  },
  {
    // Describing a user also prints its credentials.
    name: 'configs-user-quotas',
    tool: 'kafka-configs',
    steps: [
      step('--user @carl --alter --add-config producer_byte_rate=1024,consumer_byte_rate=2048'),
      step('--user @carl --describe', sorted),
      step('--user @carl --alter --delete-config producer_byte_rate,consumer_byte_rate'),
      step('--user @carl --describe'),
    ],
  },
  {
    name: 'configs-scram',
    tool: 'kafka-configs',
    steps: [
      step('--user ben --alter --add-config SCRAM-SHA-256=[iterations=8192,password=secret]'),
      step('--user ben --describe'),
      step('--user ben --alter --delete-config SCRAM-SHA-256'),
      step('--user ben --alter --delete-config SCRAM-SHA-512'),
    ],
  },
];

const clientMetrics: ToolScript[] = [
  {
    name: 'client-metrics',
    tool: 'kafka-client-metrics',
    steps: [
      step('--alter --name @m --interval 5000 --metrics org.apache.kafka.producer. --match client_id=a.*'),
      step('--describe --name @m'),
      step('--alter --name @m --interval ""'),
      step('--describe --name @m'),
      step('--alter --name @m --interval 1'),
      step('--alter --name @m --match nonsense'),
      step('--list', sorted),
      step('--describe', sorted),
      step('--delete --name @m'),
      step('--delete --name @m'),
      step('--describe --name @m'),
      step('--alter --name @m --generate-name'),
      step('--delete'),
      step('--alter --name @m'),
    ],
  },
];

export const topicScripts: readonly ToolScript[] = [...topics, ...configs, ...clientMetrics];
