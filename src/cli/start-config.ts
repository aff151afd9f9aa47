/** Builds a node's configuration from the command line, the environment and the properties file. */
import { isAbsolute } from 'node:path';
import { ConfigError } from '../config/config-key.ts';
import { usesSasl, usesTls } from '../config/listener-protocols.ts';
import { ListenerSettings } from '../config/listener-settings.ts';
import type { BoundListener, NodeConfig, NodeConfigSources } from '../config/node-config.ts';
import { PROPERTIES_BYTES_MAX, type PropertiesFile } from '../config/sources/properties-file.ts';
import type { TopicSpec } from '../config/sources/topic-spec.ts';
import { readLimited } from '../io/limited-read.ts';
import { providerAccess } from '../io/regular-file.ts';
import { isFormatted } from '../local/formatted-directory.ts';
import { LocalSecurity, placeOfNode } from '../local/local-security.ts';
import { loadConfig } from '../node/settings/load-config.ts';
import type { StartCommand } from './command-line.ts';

/** For a cluster, `config` is what all its brokers have in common. Rejects with ConfigError or StartError. */
export async function loadStartConfig(command: StartCommand): Promise<{ config: NodeConfig; security: LocalSecurity }> {
  const sources = sourcesOf(command);
  const security = await LocalSecurity.prepare(command.security, () => placeOfNode(sources, command.ephemeral));
  return { config: loadConfig({ ...sources, securityFlags: security.flags }), security };
}

/** Returns the protocol of the listener that the banner and `ottla status` show. */
export function bootstrapProtocol(config: NodeConfig): string {
  return bootstrapListener(config).securityProtocol;
}

export function bootstrapServesHttp(config: NodeConfig): boolean {
  return config.httpListenerNames.has(bootstrapListener(config).name);
}

export function bootstrapServesRegistry(config: NodeConfig): boolean {
  return config.isBroker && !config.registry.isOff && (config.registry.isExplicit || bootstrapServesHttp(config));
}

/** Returns whether HTTP on the bootstrap listener accepts only tokens, or none of the listener's logins. */
export function bootstrapHttpLogin(config: NodeConfig): 'usual' | 'token' | 'impossible' {
  const { name, securityProtocol } = bootstrapListener(config);
  if (!usesSasl(securityProtocol)) return 'usual';
  const mechanisms = new ListenerSettings(config, name).list('sasl.enabled.mechanisms');
  if (mechanisms.some((mechanism) => /^(PLAIN|SCRAM-)/.test(mechanism))) return 'usual';
  return mechanisms.includes('OAUTHBEARER') ? 'token' : 'impossible';
}

/** Returns the URL of an address that has the bootstrap listener's protocol. */
export function bootstrapUrl(config: NodeConfig, address: string): string {
  return `${usesTls(bootstrapProtocol(config)) ? 'https' : 'http'}://${address}`;
}

function bootstrapListener({ brokerListeners, controllerListeners, clientListenerName }: NodeConfig): BoundListener {
  const client = brokerListeners.find(({ name }) => name === clientListenerName);
  return client ?? brokerListeners[0] ?? controllerListeners[0]!;
}

function sourcesOf(command: StartCommand): NodeConfigSources {
  const { host, port, advertise, brokers } = command;
  const flags = new Map<string, string>();
  if (command.dataDir !== null) flags.set('log.dirs', command.dataDir);
  if (command.metricsPort !== null) flags.set('ottla.metrics.port', String(command.metricsPort));
  if (command.logLevel !== null) flags.set('ottla.log.level', command.logLevel);
  return {
    file: command.propertiesFile === null ? null : readPropertiesFile(command.propertiesFile),
    // The variables of a managed process belong to the application under test.
    // A copy is several times faster to enumerate.
    environment: command.managed === null ? { ...process.env } : {},
    flags,
    listenerFlags: { host, port, advertise },
    overrides: command.overrides,
    isStandalone: command.managed === null,
    providerAccess,
    isFormatted: command.ephemeral ? undefined : isFormatted,
    ...(brokers > 1 ? { clusterSize: brokers } : {}),
  };
}

/** Loads the configuration for `ottla format`. Like `kafka-storage.sh`, it ignores environment variables. */
export function loadFormatConfig(path: string, { addsUsers }: { readonly addsUsers: boolean }): NodeConfig {
  const config = loadConfig({ file: readPropertiesFile(path), isFormatted, providerAccess });
  if (config.profile === 'kafka') return config;
  const aboutUsers = addsUsers
    ? '\n--add-scram had no effect, so no user was added. Add user_<name>="<password>" to the sasl.jaas.config of ' +
      'the listener, or start with --user name:password.'
    : '';
  throw new ConfigError(
    `${path} does not set process.roles, so it needs no formatting. Run: ottla start ${path}${aboutUsers}`,
  );
}

/** Returns the topics of `--topic` and KAFKA_CREATE_TOPICS. If both name a topic, the flag wins. */
export function startTopics({ topics }: StartCommand, config: NodeConfig): TopicSpec[] {
  return [...new Map([...config.topics, ...topics].map((topic) => [topic.name, topic])).values()];
}

function readPropertiesFile(path: string): PropertiesFile {
  try {
    return { path, bytes: readLimited(path, PROPERTIES_BYTES_MAX) };
  } catch (error) {
    throw new ConfigError(`cannot read ${path}: ${readProblem(error)}`);
  }
}

function readProblem(error: unknown): string {
  const { code, message, limit, path = '' } = error as NodeJS.ErrnoException & { limit?: string };
  if (code === 'ENOENT') return `there is no such file${isAbsolute(path) ? '' : ` in ${process.cwd()}`}`;
  return code === 'EFBIG' ? `it is larger than the limit of ${limit} (EFBIG)` : message;
}
