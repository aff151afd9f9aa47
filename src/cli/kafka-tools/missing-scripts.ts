/** The scripts of Apache Kafka, ZooKeeper and Confluent's images that Ottla does not have, and what to use instead. */
import { ToolError } from './tool-error.ts';

const KAFKAS =
  "Apache Kafka's own script works with Ottla. Run it from Kafka's download, or from the apache/kafka image.";
const CONNECT = 'Kafka Connect works with Ottla. Run it from an image that has Java, such as apache/kafka.';
const NO_ZOOKEEPER = 'Ottla keeps no data in ZooKeeper.';
const ZOOKEEPER_SHELL = `${NO_ZOOKEEPER} Use "ottla cluster" for the brokers and the controller, and kafka-topics or kafka-configs for the rest.`;

export const MISSING_SCRIPTS: Readonly<Record<string, string>> = {
  'connect-distributed': CONNECT,
  'connect-internal-topics': CONNECT,
  'connect-mirror-maker': `"ottla copy" copies the records of a topic. ${KAFKAS}`,
  'connect-plugin-path': CONNECT,
  'connect-standalone': CONNECT,
  'kafka-client-metrics': 'Use kafka-configs --entity-type client-metrics.',
  'kafka-console-share-consumer': KAFKAS,
  'kafka-consumer-offset-checker': 'Use kafka-consumer-groups --describe.',
  'kafka-consumer-perf-test': KAFKAS,
  'kafka-delegation-tokens': KAFKAS,
  'kafka-dump-log': `"ottla consume --json" shows the records of a running broker. ${KAFKAS}`,
  'kafka-e2e-latency': KAFKAS,
  'kafka-features': KAFKAS,
  'kafka-groups': 'Use "ottla groups".',
  'kafka-jmx': "Ottla has no JMX. Start the broker with --metrics-port, and read that port's /metrics.",
  'kafka-log-dirs': KAFKAS,
  'kafka-metadata-shell': KAFKAS,
  'kafka-mirror-maker': '"ottla copy" copies the records of a topic.',
  'kafka-producer-perf-test': `"ottla produce" writes records, but measures nothing. ${KAFKAS}`,
  'kafka-replica-verification': KAFKAS,
  'kafka-share-consumer-perf-test': KAFKAS,
  'kafka-share-groups': `"ottla groups" lists, describes, seeks and deletes share groups. ${KAFKAS}`,
  'kafka-streams-application-reset': KAFKAS,
  'kafka-streams-groups': `"ottla groups" lists, describes, seeks and deletes streams groups. ${KAFKAS}`,
  'kafka-transactions': 'Use "ottla transactions".',
  'kafka-verifiable-consumer': `"ottla verify" checks for lost and repeated records. ${KAFKAS}`,
  'kafka-verifiable-producer': `"ottla verify" checks for lost and repeated records. ${KAFKAS}`,
  'schema-registry-run-class':
    'Use "ottla schemas serve" for the registry, and commands such as kafka-avro-console-consumer for its tools.',
  'schema-registry-start':
    'Use "ottla schemas serve --bootstrap ADDRESS --registry-port 8081", or the registry that is part of the broker.',
  'schema-registry-stop': 'The schema registry stops with the process that serves it.',
  trogdor: `"ottla fault" and "ottla chaos" inject faults. ${KAFKAS}`,
  zkCleanup: `${NO_ZOOKEEPER} Remove this step.`,
  zkCli: ZOOKEEPER_SHELL,
  'zookeeper-security-migration': `${NO_ZOOKEEPER} Remove this step.`,
  'zookeeper-shell': ZOOKEEPER_SHELL,
};

export function refuseScript(name: string): never {
  throw new ToolError(`Ottla does not implement ${name}. ${MISSING_SCRIPTS[name]}`);
}
