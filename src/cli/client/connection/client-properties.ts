/** Combines the connection flags with the file of `--command-config`. The flags take precedence. */
import { closestName } from '../../../base/closest-name.ts';
import { ConfigError } from '../../../config/config-key.ts';
import { usesSasl, usesTls } from '../../../config/listener-protocols.ts';
import { type Endpoint, isLoopback } from '../../../config/listeners.ts';
import type { ClientTls } from '../../../net/tls-context.ts';
import { suggestion } from '../../../toolkit/client/checked-input.ts';
import { type EnclosingBroker, enclosingBroker } from '../../../toolkit/control-api/remote/enclosing-broker.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import { addresses } from '../flags/flag-values.ts';
import { type ClientSasl, loadSasl } from './client-sasl.ts';
import { type ClientSettings, readClientSettings } from './client-settings.ts';
import { type CommandTls, loadTls } from './client-tls.ts';
import { localAuthorities } from './local-brokers.ts';
import { readAuthorities } from './pem-files.ts';
import { loginOfFlag, type SecurityFlags } from './security-flags.ts';

export interface ConnectionArguments {
  /** If null, the address comes from the properties file or OTTLA_BOOTSTRAP, or is the default. */
  readonly bootstrap: readonly Endpoint[] | null;
  readonly propertiesFile: string | null;
  readonly security: SecurityFlags;
  /** If the caller has already read the file, these are its settings. */
  readonly settings?: ClientSettings;
  /** If true, `settings` come from a container's variables, and `propertiesFile` is what messages call them. */
  readonly isFromVariables?: boolean;
  /** Kafka's commands also read KAFKA_OPTS, and have none of Ottla's flags. */
  readonly isKafkaTool?: boolean;
}

export interface ClientProperties {
  /** The path as the user typed it, the name of the variables, or null if there is neither. */
  readonly path: string | null;
  /** If true, the user can change only a container's variables, so advice must name no flag. */
  readonly isFromVariables: boolean;
  readonly flags: SecurityFlags;
  readonly bootstrap: readonly Endpoint[];
  /** Whether `bootstrap` is the value of OTTLA_BOOTSTRAP. */
  readonly usesBootstrapVariable: boolean;
  /** Whether no flag, file or variable gives an address. */
  readonly usesDefaultAddress: boolean;
  readonly tls: CommandTls | null;
  readonly sasl: ClientSasl | null;
  /** It is set inside `ottla run`, unless the user chose an address or an identity. */
  readonly control?: EnclosingBroker['control'] | undefined;
  readonly registry: RegistryProperties;
  /** librdkafka's `partitioner` and Java's `partitioner.class`, not yet validated. */
  readonly partitioner: string | undefined;
  readonly partitionerClass: string | undefined;
}

/** The settings of Confluent's serializers. */
export interface RegistryProperties {
  readonly url: string | null;
  /** A user name, a colon and a password. */
  readonly userInfo: string | null;
  /** Resolves with null if the file has no `schema.registry.ssl.*` setting. */
  loadTls(): Promise<ClientTls | null>;
}

export const DEFAULT_ADDRESS: Endpoint = { host: 'localhost', port: 9092 };
const PROTOCOLS = ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'];
const REGISTRY_PREFIX = 'schema.registry.';

/** Rejects with a TestkitError that contains no secret. */
export async function loadClientProperties(
  command: ConnectionArguments,
  environment: NodeJS.ProcessEnv,
): Promise<ClientProperties> {
  const { propertiesFile: path, security: flags, isFromVariables = false, isKafkaTool = false } = command;
  const source = path === null || isFromVariables ? path : `--command-config ${path}`;
  const { user, saslMechanism: mechanism, ca } = flags;
  const givenLogin = user === undefined ? undefined : loginOfFlag(user, environment);
  const authorities = ca === undefined ? ca : await reading(null, () => readAuthorities({ name: '--ca', path: ca }));

  return reading(source, async () => {
    const values = settingsOf(command);
    const protocol = protocolOf(values);
    const { bootstrap, usesBootstrapVariable, usesDefaultAddress } = addressOf(command, environment, values);

    const enclosing = usesBootstrapVariable ? enclosingBroker(environment) : null;
    const { username, password, caCertificate } = enclosing?.client ?? {};
    const hasIdentity = user !== undefined || [...values.keys()].some((name) => /^(sasl|security)\./.test(name));
    const login = !hasIdentity && username && password ? { username, password } : givenLogin;
    if (mechanism !== undefined && login === undefined && path === null) {
      throw new TestkitError('OTTLA_INVALID_ARGUMENT', '--sasl-mechanism needs --user.');
    }

    const findLocal = flags.tls === true ? () => localAuthorities(bootstrap) : undefined;
    const findAuthorities = caCertificate ? async () => [caCertificate] : findLocal;
    const hasTls = usesTls(protocol) || findAuthorities !== undefined || ca !== undefined;
    const hasSasl = usesSasl(protocol) || login !== undefined || mechanism !== undefined;

    return {
      path,
      isFromVariables,
      flags,
      bootstrap,
      usesBootstrapVariable,
      usesDefaultAddress,
      tls: hasTls ? await loadTls(values, { authorities, findAuthorities }) : null,
      sasl: hasSasl ? await loadSasl(values, { login, mechanism, environment, isFromVariables, isKafkaTool }) : null,
      control: hasIdentity ? undefined : enclosing?.control,
      registry: registryProperties(values, source),
      partitioner: values.get('partitioner') || values.get('topic.partitioner') || undefined,
      partitionerClass: values.get('partitioner.class') || undefined,
    };
  });
}

/** Chooses among the flags, the properties file and OTTLA_BOOTSTRAP. Throws ConfigError if the file is unusable. */
export function addressOf(
  command: ConnectionArguments,
  environment: NodeJS.ProcessEnv,
  values?: ClientSettings,
): Pick<ClientProperties, 'bootstrap' | 'usesBootstrapVariable' | 'usesDefaultAddress'> {
  const named = command.bootstrap ?? bootstrapIn(values ?? settingsOf(command));
  return {
    bootstrap: named ?? defaultBootstrap(environment),
    usesBootstrapVariable: named === null && Boolean(environment['OTTLA_BOOTSTRAP']),
    usesDefaultAddress: named === null && !environment['OTTLA_BOOTSTRAP'],
  };
}

function settingsOf({ settings, propertiesFile }: ConnectionArguments): ClientSettings {
  return settings ?? (propertiesFile === null ? new Map() : readClientSettings(propertiesFile));
}

/** Whether the password itself may go to this address, as it does with SASL PLAIN and with HTTP. */
export function maySendPassword({ tls, sasl }: ClientProperties, { host }: Endpoint): boolean {
  return sasl?.allowsClearText === true || isLoopback(host) || (tls !== null && tls.trustsAnyCertificate !== true);
}

async function reading<Result>(source: string | null, read: () => Result | Promise<Result>): Promise<Result> {
  try {
    return await read();
  } catch (cause) {
    if (!(cause instanceof ConfigError)) throw cause;
    const place = source === null ? '' : `${source}: `;
    throw new TestkitError('OTTLA_INVALID_CONFIG', place + cause.message, { cause });
  }
}

function defaultBootstrap({ OTTLA_BOOTSTRAP }: NodeJS.ProcessEnv): readonly Endpoint[] {
  try {
    return OTTLA_BOOTSTRAP ? addresses(OTTLA_BOOTSTRAP) : [DEFAULT_ADDRESS];
  } catch {
    throw new TestkitError('OTTLA_INVALID_CONFIG', 'OTTLA_BOOTSTRAP must be a list of host:port.');
  }
}

function bootstrapIn(values: ClientSettings): readonly Endpoint[] | null {
  const name = ['bootstrap.servers', 'metadata.broker.list'].find((each) => values.has(each));
  if (name === undefined) return null;
  // librdkafka also separates addresses with spaces, and makes the protocol and the port optional.
  const entries = (values.get(name)!.match(/[^,\s]+/g) ?? [])
    .map((entry) => entry.replace(/^\w+:\/\//, ''))
    .map((entry) =>
      /^([\w.-]+|\[.*\])$/.test(entry) && /\D/.test(entry) ? `${entry}:${DEFAULT_ADDRESS.port}` : entry,
    );
  try {
    return addresses(entries.join(','));
  } catch {
    throw new ConfigError(`${name} must be a list of host:port.`);
  }
}

function registryProperties(values: ClientSettings, source: string | null): RegistryProperties {
  const ssl = [...values]
    .filter(([name]) => name.startsWith(`${REGISTRY_PREFIX}ssl.`))
    .map(([name, value]) => [name.slice(REGISTRY_PREFIX.length), value] as const);
  return {
    url: values.get(`${REGISTRY_PREFIX}url`) || null,
    userInfo: values.get(`${REGISTRY_PREFIX}basic.auth.user.info`) || values.get('basic.auth.user.info') || null,
    loadTls: () =>
      reading(`${source}, ${REGISTRY_PREFIX}ssl.*`, () => (ssl.length === 0 ? null : loadTls(new Map(ssl)))),
  };
}

/** A mistake here must not make the command fall back to plaintext without saying so. */
function protocolOf(values: ClientSettings): string {
  for (const name of values.keys()) {
    if (name !== 'security.protocol' && closestName(name, ['security.protocol']) !== null) {
      throw new ConfigError(`There is no setting ${name}. Did you mean security.protocol?`);
    }
  }
  const protocol = values.get('security.protocol')?.toUpperCase() ?? 'PLAINTEXT';
  if (PROTOCOLS.includes(protocol)) return protocol;
  throw new ConfigError(`security.protocol is not valid.${suggestion(protocol, PROTOCOLS)}`);
}
