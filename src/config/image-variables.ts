/** Variables that control the launch scripts of the apache/kafka, Confluent, Bitnami and wurstmeister images. */
import type { ConfigFindings } from './given-settings.ts';

type Environment = Readonly<Record<string, string | undefined>>;

export interface StartTopic {
  readonly name: string;
  /** -1 selects the broker's default. */
  readonly partitions: number;
  readonly replicationFactor: number;
  readonly configs: ReadonlyMap<string, string>;
}

export interface ImageOptions {
  readonly clusterId: string | undefined;
  readonly topics: readonly StartTopic[];
  /** A value of `ottla.log.level`. */
  readonly logLevel: string | null;
}

/** These variables configure the JVM, Log4j or the image itself. They are ignored without a warning. */
const JVM_VARIABLES =
  /^KAFKA_(VERSION|DEBUG|OPTS|\w+_OPTS|JMX_\w+|(TOOLS_)?LOG4J_\w+|ENABLE_KRAFT|SKIP_KRAFT_STORAGE_INIT|CLIENT_LISTENER_NAME)$/;
/** Kubernetes defines these for a service named `kafka`. */
const KUBERNETES_VARIABLES = /^KAFKA_(\w+_)?(SERVICE_(HOST|PORT\w*)|PORT_\d+_TCP\w*)$/;
const CLUSTER_ID_VARIABLES = ['CLUSTER_ID', 'KAFKA_CLUSTER_ID', 'KAFKA_KRAFT_CLUSTER_ID'];
const READ_HERE = new Set([...CLUSTER_ID_VARIABLES, 'KAFKA_CREATE_TOPICS', 'KAFKA_CREATE_TOPICS_SEPARATOR']);

const SECURITY_VARIABLES: readonly (readonly [RegExp, string])[] = [
  [/^KAFKA_(CLIENT_(USERS?|PASSWORDS?)|(INTER_BROKER|BROKER|CONTROLLER)_(USER|PASSWORD))$/, 'SASL authentication'],
  [/^KAFKA_(CERTIFICATE_PASSWORD|TLS_(TYPE|TRUSTSTORE_FILE|(\w+_)?CLIENT_AUTH))$/, 'TLS'],
  [/^KAFKA_SSL_(KEY|KEYSTORE|TRUSTSTORE)_(FILENAME|CREDENTIALS)$/, 'TLS'],
];

const LOG_LEVELS: ReadonlyMap<string, string> = new Map([
  ...['trace', 'debug', 'info', 'warn', 'error'].map((level) => [level, level] as const),
  ['all', 'trace'],
  ['fatal', 'error'],
  ['off', 'error'],
]);

export function isImageVariable(variable: string): boolean {
  return (
    JVM_VARIABLES.test(variable) ||
    KUBERNETES_VARIABLES.test(variable) ||
    READ_HERE.has(variable) ||
    SECURITY_VARIABLES.some(([pattern]) => pattern.test(variable))
  );
}

export function readImageVariables(environment: Environment, findings: ConfigFindings): ImageOptions {
  refuseSecurity(environment, findings);
  return {
    clusterId: clusterIdOf(environment, findings),
    topics: topicsOf(environment, findings),
    logLevel: logLevelOf(environment, findings),
  };
}

function refuseSecurity(environment: Environment, findings: ConfigFindings): void {
  const refuse = (variables: readonly string[], what: string): void =>
    findings.problem(
      `${what} is requested by ${variables.join(', ')}, but Ottla cannot enforce it yet and will not start unprotected. ` +
        'To run without it, remove that from the environment.',
      [],
    );
  const variablesByFeature = new Map<string, string[]>();
  for (const [variable, text] of Object.entries(environment)) {
    const what = SECURITY_VARIABLES.find(([pattern]) => pattern.test(variable))?.[1];
    if (what !== undefined && text && text !== 'none')
      variablesByFeature.set(what, [...(variablesByFeature.get(what) ?? []), variable]);
  }
  for (const [what, variables] of variablesByFeature) refuse(variables, what);
  const allowsPlaintext = environment['ALLOW_PLAINTEXT_LISTENER'] ?? '';
  if (/^(no|false)$/i.test(allowsPlaintext)) refuse([`ALLOW_PLAINTEXT_LISTENER=${allowsPlaintext}`], 'TLS or SASL');
  // Kafka's client tools read this variable too, and a broker uses the file only for SASL listeners, which are refused.
  if (environment['KAFKA_OPTS']?.includes('java.security.auth.login.config') === true) {
    findings.warn('KAFKA_OPTS names a JAAS file, which is not used: no listener is configured for SASL');
  }
}

function clusterIdOf(environment: Environment, findings: ConfigFindings): string | undefined {
  const variables = CLUSTER_ID_VARIABLES.filter((variable) => environment[variable]);
  // Applications use the name KAFKA_CLUSTER_ID for purposes of their own, so a disagreement is not an error.
  const [clusterId, ...others] = new Set(variables.map((variable) => environment[variable]));
  if (others.length > 0) findings.warn(`${variables.join(' and ')} differ; ${variables[0]} is used`);
  return clusterId;
}

/** Parses wurstmeister's KAFKA_CREATE_TOPICS, a comma-separated list of `name:partitions:replicas[:cleanup.policy]`. */
function topicsOf(environment: Environment, findings: ConfigFindings): StartTopic[] {
  const separator = environment['KAFKA_CREATE_TOPICS_SEPARATOR'] || ',';
  // The image splits on each character of the separator, and its manual writes a line break in shell syntax.
  const characters = [...separator.replace(/^\$+'\\n'$/, '\n'), '\n'];
  const entries = characters
    .reduce(
      (parts, character) => parts.flatMap((part) => part.split(character)),
      [environment['KAFKA_CREATE_TOPICS'] ?? ''],
    )
    .map((entry) => entry.trim());
  return entries.flatMap((entry) => {
    if (entry === '') return [];
    const match = /^([\w.-]+)(?::([1-9]\d*)(?::([1-9]\d*)(?::((?:compact|delete)(?:,(?:compact|delete))?))?)?)?$/.exec(
      entry,
    );
    if (match === null) {
      findings.problem(`KAFKA_CREATE_TOPICS has "${entry}", which is not name:partitions:replicas[:compact].`, []);
      return [];
    }
    const [, name = '', partitions = -1, replicas = -1, policy] = match;
    const configs = new Map(policy === undefined ? [] : [['cleanup.policy', policy]]);
    return [{ name, partitions: Number(partitions), replicationFactor: Number(replicas), configs }];
  });
}

function logLevelOf(environment: Environment, findings: ConfigFindings): string | null {
  const text = environment['KAFKA_LOG4J_ROOT_LOGLEVEL'];
  if (!text) return null;
  // Log4j's syntax allows appenders after the level.
  const level = LOG_LEVELS.get(text.split(',')[0]!.trim().toLowerCase()) ?? null;
  if (level === null) findings.warn('KAFKA_LOG4J_ROOT_LOGLEVEL is not a log level, and is ignored', { value: text });
  return level;
}
