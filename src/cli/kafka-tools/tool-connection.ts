/** Connects one of Kafka's commands to a cluster. Like Kafka's clients, it waits for a broker that is not up yet. */

import { unlessAborted } from '../../base/abortable-waits.ts';
import { LOOKUP_CLIENT_ID } from '../../base/client-traits.ts';
import { systemClock, systemRandom, systemTimer } from '../../base/system.ts';
import { ConfigError } from '../../config/config-key.ts';
import type { Endpoint } from '../../config/listeners.ts';
import { checkedInput } from '../../toolkit/client/checked-input.ts';
import type { ClientSession } from '../../toolkit/client/client-session.ts';
import { ClusterClient } from '../../toolkit/client/cluster-client.ts';
import { stillRetrying } from '../../toolkit/client/request-errors.ts';
import { KAFKA_OPERATIONS } from '../../toolkit/control-api/kafka-operations.ts';
import type { OperationTable } from '../../toolkit/control-api/operation.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import { loadClientProperties } from '../client/connection/client-properties.ts';
import { type ClientSettings, readClientSettings } from '../client/connection/client-settings.ts';
import { warnOfFullDisks } from '../client/connection/disk-warning.ts';
import { SocketBrokers } from '../client/connection/socket-brokers.ts';
import type { Context, KafkaOperation } from '../client/context.ts';
import { addresses } from '../client/flags/flag-values.ts';
import type { Output } from '../client/output/output.ts';
import { findBrokers } from '../zookeeper/find-brokers.ts';
import { throughControllers } from './controller-route.ts';
import { AuthenticationError } from './exceptions.ts';
import { type JavaClient, tolerateSettings } from './java-settings.ts';
import { type OptionSpec, type OptionSpecs, parseInteger, type ToolOptions } from './tool-options.ts';
import type { ZooKeeperOption } from './zookeeper-option.ts';

export const CONNECTION_OPTIONS = {
  'bootstrap-server': { value: 'host:port', help: "the broker's address, or a list" },
  'command-config': { value: 'file', help: "a properties file with the client's settings" },
} as const satisfies OptionSpecs;

export const CONTROLLER_OPTION = {
  value: 'host:port',
  help: "a controller's address, or a list, in place of --bootstrap-server",
} as const satisfies OptionSpec;

export interface ConnectOptions {
  /** These settings take precedence over the file of `--command-config`. */
  readonly overrides?: ClientSettings;
  /** It applies unless the settings have a `client.id`. */
  readonly clientId?: string;
  /** The kind of client that Kafka's version of the command creates. The default is `admin`. */
  readonly javaClient?: JavaClient;
  /** How long to wait for the first response. The default is `default.api.timeout.ms`, and 0 sends no request. */
  readonly waitMs?: number;
  /** The brokers are those that have announced themselves there. The default time to wait for one is 10 s. */
  readonly zooKeeper?: (ZooKeeperOption & { readonly waitMs?: number }) | undefined;
}

export interface Connection extends Pick<Context, 'bootstrap' | 'properties' | 'kafka'> {
  readonly session: ClientSession;
  readonly client: ClusterClient;
  readonly settings: ClientSettings;
  /** The value of `default.api.timeout.ms`. */
  readonly timeoutMs: number;
}

/** With one of these, a command only reads, and so must not use up a fault of the application. */
const LOOKUP_OPTIONS = ['list', 'describe', 'dry-run', 'generate'];
const DEFAULT_API_TIMEOUT_MS = 60_000;
const DEFAULT_DELIVERY_TIMEOUT_MS = 120_000;
const ZOOKEEPER_WAIT_MS = 10_000;

/** The connection closes when `ended` aborts. A refused login aborts it, because retries cannot fix that. */
export async function connect(
  { options, output, ended }: { options: ToolOptions; output: Output; ended: AbortController },
  { overrides = new Map(), clientId = 'adminclient-1', javaClient = 'admin', waitMs, zooKeeper }: ConnectOptions = {},
): Promise<Connection> {
  options.refuseWith('bootstrap-controller', ['bootstrap-server']);
  const usesControllers = options.has('bootstrap-controller');
  const addressOption = usesControllers ? 'bootstrap-controller' : 'bootstrap-server';

  const propertiesFile = options.get('command-config') ?? null;
  const settings = new Map([...(propertiesFile === null ? [] : readSettings(propertiesFile)), ...overrides]);
  tolerateSettings(options, settings, javaClient);

  const securityProtocol = settings.get('security.protocol')?.trim().toUpperCase();
  const found =
    zooKeeper &&
    (await findBrokers(zooKeeper.connect, {
      waitMs: ZOOKEEPER_WAIT_MS,
      ...zooKeeper,
      securityProtocol,
      onWait: (sentence) => output.warn(sentence),
    }));
  const bootstrap = endpoints(
    found ?? options.get(addressOption) ?? settings.get('bootstrap.servers') ?? options.required(addressOption),
    addressOption,
  );

  const properties = await loadClientProperties(
    { bootstrap, propertiesFile, security: {}, settings, isKafkaTool: true },
    process.env,
  );
  if (properties.tls?.trustsAnyCertificate === true) output.warn("The broker's certificate is not verified.");

  const isDryRunByDefault = options.has('reset-offsets') && !options.has('execute');
  const isLookup = isDryRunByDefault || LOOKUP_OPTIONS.some((name) => options.has(name));
  const reported = new Set<string>();
  const brokers = new SocketBrokers({
    bootstrap,
    properties,
    clientId: settings.get('client.id') || (isLookup ? LOOKUP_CLIENT_ID : clientId),
    onSlow: () => void (usesControllers || warnOfFullDisks({ bootstrap, properties, output, session })),
    onFatal(error) {
      // Other TLS failures may pass, because a port mapping resets connections until the broker listens.
      const isUntrusted = /certificate/i.test(String(error.cause));
      const isRefused = error.code === 'OTTLA_NOT_AUTHENTICATED';
      // Only a failure of TLS has a cause.
      if (isUntrusted || (isRefused && error.cause !== undefined))
        return ended.abort(new AuthenticationError('SSL', error));
      if (isRefused && properties.sasl?.jaasPath !== undefined && !ended.signal.aborted)
        output.warn(`The login is from section KafkaClient of ${properties.sasl.jaasPath}, which KAFKA_OPTS names.`);
      if (isRefused && properties.sasl !== null) return ended.abort(new AuthenticationError('SASL', error));
      if (error.code !== 'OTTLA_UNREACHABLE') return ended.abort(error);
      if (!reported.has(error.message) && !ended.signal.aborted) output.warn(`${error.message} Retrying.`);
      reported.add(error.message);
    },
  });
  ended.signal.addEventListener('abort', () => brokers.close());

  const waits = { clock: systemClock, timer: systemTimer, signal: ended.signal };
  const timeout = settings.get('default.api.timeout.ms');
  const timeoutMs = timeout === undefined ? DEFAULT_API_TIMEOUT_MS : parseInteger(timeout, 'default.api.timeout.ms');
  // These are the limits of the Java clients. `tolerateSettings` has reported a value that is no number.
  const limitMs = {
    admin: timeoutMs,
    producer: Number(settings.get('delivery.timeout.ms')) || DEFAULT_DELIVERY_TIMEOUT_MS,
    consumer: Number.POSITIVE_INFINITY,
  }[javaClient];
  const client = new ClusterClient({
    ...waits,
    brokers: usesControllers ? throughControllers(brokers) : brokers,
    remainingMs: () => limitMs,
    onOutage: (failure) => output.warn(stillRetrying(failure)),
  });
  const session = { ...waits, random: systemRandom, client };
  if (waitMs !== 0) await waitForBrokers(client, { count: 1, timeoutMs: waitMs ?? timeoutMs, usesControllers });

  const kafka: Context['kafka'] = async (name, input) => {
    const operations: OperationTable<KafkaOperation, ClientSession> = KAFKA_OPERATIONS;
    return operations[name].run(session, checkedInput<typeof name>(operations[name], input));
  };
  return { bootstrap, properties, settings, timeoutMs, session, client, kafka };
}

/** Waits until the cluster lists `count` brokers. The time limit also holds while a request is in flight. */
export async function waitForBrokers(
  client: ClusterClient,
  { count, timeoutMs, usesControllers }: { count: number; timeoutMs: number; usesControllers?: boolean },
): Promise<void> {
  let state = `No ${usesControllers ? 'active controller' : 'broker'} has responded.`;
  const listed = client.retrying(async () => {
    const { brokers } = await client.metadata([]);
    state = `Expected ${count} brokers but found only ${brokers.length}.`;
    if (brokers.length < count) throw new TestkitError('OTTLA_UNREACHABLE', state);
  }, Infinity);
  // A timer of Node.js cannot wait this long.
  if (timeoutMs >= 2 ** 31) return listed;
  const expired = AbortSignal.timeout(Math.max(0, timeoutMs));
  await unlessAborted(listed, expired).catch((error: unknown) => {
    throw expired.aborted ? new TestkitError('OTTLA_TIMEOUT', `Timed out after ${timeoutMs} ms. ${state}`) : error;
  });
}

/** Reads a properties file that an option names. */
export function readSettings(path: string): ClientSettings {
  try {
    return readClientSettings(path);
  } catch (error) {
    throw error instanceof ConfigError ? new TestkitError('OTTLA_INVALID_CONFIG', `${path}: ${error.message}`) : error;
  }
}

/** Kafka ignores a listener name before an address, and takes an empty host for the local one. */
function endpoints(list: string, option: string): Endpoint[] {
  const entries = (list.match(/[^,\s]+/g) ?? []).map((entry) =>
    entry.replace(/^[\w.-]*:\/\//, '').replace(/^:(?=\d+$)/, 'localhost:'),
  );
  try {
    return addresses(entries.join(','));
  } catch {
    throw new TestkitError('OTTLA_INVALID_CONFIG', `--${option} must be a list of host:port, but is "${list}".`);
  }
}
