/**
 * Translates the `KAFKA_…` variables in the `config` of `--options`. They come from a launcher that stands in for a
 * Testcontainers container, whose listeners are named PLAINTEXT (for clients), BROKER and CONTROLLER.
 */
import type { Logger } from '../../base/logger.ts';
import { elementsOf } from '../../config/config-value.ts';
import { isSecurityVariable } from '../../config/containers/image-security.ts';
import { CLUSTER_ID_VARIABLES, readImageVariables } from '../../config/containers/image-variables.ts';
import { likelySetting, unknownNames } from '../../config/definitions/setting-names.ts';
import { formatListener } from '../../config/listeners.ts';
import { givenInEnvironment } from '../../config/sources/environment.ts';
import { ConfigFindings, type GivenSettings, spelledLike } from '../../config/sources/given-settings.ts';
import { dropObsolete, dropZooKeeper } from '../../config/sources/legacy-settings.ts';
import { type GivenOptions, givenTopic } from '../../local/start/given-options.ts';
import { EMULATE_RELEASE } from '../../releases/emulation/emulated-release.ts';

const PROTOCOL_MAP = 'listener.security.protocol.map';
/** These describe the inside of a container. On the host, they would open fixed ports and name the wrong folders. */
const LAYOUT =
  /^((advertised\.)?(listeners|host\.name|port)|process\.roles|controller\.(listener\.names|quorum\.(voters|bootstrap\.servers))|inter\.broker\.listener\.name|(metadata\.)?log\.dirs?|listener\.security\.protocol\.map)$/;

const isVariable = ([name]: [string, unknown]): boolean => name.startsWith('KAFKA_') || name === 'CLUSTER_ID';

/** A setting or a topic in the options takes precedence over a variable. */
export function withContainerVariables(options: GivenOptions, logger: Logger): GivenOptions {
  const entries = Object.entries(options.config ?? {});
  if (!entries.some(isVariable)) return options;
  const environment = Object.fromEntries(entries.filter(isVariable).map(([name, value]) => [name, String(value)]));
  const given = givenInEnvironment(environment);
  const findings = new ConfigFindings(given);
  const image = readImageVariables(environment, findings);
  dropZooKeeper(given, false, findings);
  if (options.config?.[EMULATE_RELEASE] === undefined) dropObsolete(given, findings, null);
  for (const variable of needingContainer(environment, given)) {
    findings.problem(
      `${variable} needs a real container. Remove it, or use Ottla's image. See docs/start/containers.md in Ottla's repository.`,
      [],
    );
  }
  const settings = new Map([...given].filter(([name]) => !LAYOUT.test(name)).map(([name, { text }]) => [name, text]));
  // The image only logs a warning, but nobody reads the log of a test that passes.
  for (const name of unknownNames(settings.keys())) {
    const likely = likelySetting(name);
    const advice = likely === null ? 'Remove the variable.' : `Did you mean ${spelledLike(given.get(name), likely)}?`;
    findings.problem(`Kafka has no setting '${name}'. ${advice}`, [name]);
  }
  const secured = securedListeners(options, given, findings);
  const config = {
    'ottla.log.level': image.logLevel ?? undefined,
    ...Object.fromEntries(settings),
    ...secured,
    ...Object.fromEntries(entries.filter((entry) => !isVariable(entry))),
  };
  findings.throwProblems(() => []);
  for (const { level, message, fields } of findings.notes) logger[level](message, fields);
  const topics = image.topics
    .filter(({ name }) => !options.topics?.some((topic) => topic.name === name))
    .map(givenTopic);
  const hasUserAddress = options.host !== undefined || options.config?.['listeners'] !== undefined;
  return {
    ...options,
    config,
    ...('listeners' in secured && !hasUserAddress && { hasDefaultHost: true }),
    ...(topics.length > 0 && { topics: [...(options.topics ?? []), ...topics] }),
  };
}

/** Returns the variables that name files in the container, further listeners or a cluster of containers. */
function needingContainer(environment: Readonly<Record<string, string>>, given: GivenSettings): string[] {
  const variables = Object.keys(environment).filter(
    (name) => isSecurityVariable(name) || CLUSTER_ID_VARIABLES.includes(name),
  );
  if (environment['KAFKA_OPTS']?.includes('-Djava.security.')) variables.push('-Djava.security in KAFKA_OPTS');
  const listeners = given.get('listeners');
  if (listeners && elementsOf(listeners.text).some((each) => !/^(PLAINTEXT|BROKER|CONTROLLER):/i.test(each)))
    variables.push(`An additional listener in ${listeners.typed}`);
  const voters = given.get('controller.quorum.voters');
  if (voters?.text.includes(',')) variables.push(`A second voter in ${voters.typed}`);
  return variables;
}

/** Returns the container's listeners on this host if the protocol map secures any of them. */
function securedListeners(
  options: GivenOptions,
  given: GivenSettings,
  findings: ConfigFindings,
): Record<string, string> {
  const map = elementsOf(given.get(PROTOCOL_MAP)?.text ?? '');
  if (map.every((entry) => /:\s*PLAINTEXT$/i.test(entry))) return {};
  if (options.brokers !== undefined)
    findings.problem("This secures only a single broker. For a cluster, use 'tls' and 'users'.", [PROTOCOL_MAP]);
  const { host = '127.0.0.1', port = 9092 } = options;
  const missing = ['BROKER', 'CONTROLLER'].filter((name) => !map.some((entry) => entry.toUpperCase().startsWith(name)));
  return {
    listeners: `${formatListener({ name: 'PLAINTEXT', host, port })},BROKER://127.0.0.1:0`,
    'inter.broker.listener.name': 'BROKER',
    [PROTOCOL_MAP]: [...map, ...missing.map((name) => `${name}:PLAINTEXT`)].join(','),
  };
}
