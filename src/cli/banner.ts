/** The summary that is printed when a broker or cluster has started. */

import { jvmProperty } from '../base/jvm-option.ts';
import { printable } from '../base/printable.ts';
import { KAFKA_RELEASE, version } from '../base/version.ts';
import { usesTls } from '../config/listener-protocols.ts';
import { type Endpoint, formatEndpoint, isLoopback } from '../config/listeners.ts';
import { type ShortcutMode, shortcutModeLine } from '../config/shortcut-mode.ts';
import type { ClientSettings } from '../local/local-security.ts';
import type { KerberosFiles } from '../toolkit/public/kerberos.ts';
import { openOutput, STDERR } from './descriptor-output.ts';
import { invocation, killCommand, setVariableCommands, shellWord } from './invocation.ts';
import { firstAddress, type InstanceRecord } from './running-brokers.ts';

export interface BannerOptions {
  /** False for a node that is only a controller, and so serves no clients. */
  readonly isBroker: boolean;
  /** Whether the bootstrap listener serves the HTTP API, and with it the console. */
  readonly servesHttp: boolean;
  /** The schema registry's URL, or null if the bootstrap listener does not serve it. */
  readonly registryUrl?: string | null;
  readonly httpLogin?: 'usual' | 'token' | 'impossible';
  /** Null unless `--tls` or `--user` secured the broker. */
  readonly client: ClientSettings | null;
  /** The release that clients see, or null without an emulation. */
  readonly emulated?: string | null;
  readonly chaosSeed?: number | undefined;
  readonly shortcutMode: ShortcutMode;
  readonly warningLines?: readonly string[];
  /** Present if the broker runs in the background, and not in this process. */
  readonly detached?: { readonly pid: number; readonly logPath: string };
}

type BannerRecord = Pick<InstanceRecord, 'facts' | 'isPublished'>;

/** Reports that a broker or cluster serves. */
export type Announce = (record: InstanceRecord, options: BannerOptions) => void;

export const REINSTALL_ADVICE = 'Stop the broker before reinstalling (npm ci), because Windows locks its files.';
const TOKEN_ADVICE = 'a bearer token; in a browser, enter it as the password of the user bearer-token';

export function printBanner(record: BannerRecord, options: BannerOptions): void {
  openOutput(STDERR).write(`${banner(record, options)}\n`);
}

export function banner(
  { facts, isPublished }: BannerRecord,
  {
    isBroker,
    servesHttp,
    registryUrl = null,
    httpLogin,
    client,
    emulated = null,
    chaosSeed,
    shortcutMode,
    warningLines = [],
    detached,
  }: BannerOptions,
): string {
  const { brokers, listening, advertised, securityProtocol } = facts;
  const isPlaintext = securityProtocol === 'PLAINTEXT';
  const [command, pid] = [invocation(), detached?.pid ?? process.pid];
  const bootstrapServers = brokers.map((broker) => broker.bootstrapServers).join(',');
  const first = firstAddress(bootstrapServers);
  const isCluster = brokers.length > 1;

  const status = isPublished ? `${command} status --port ${first.port}` : null;
  const stop = isPublished ? `${command} stop --port ${first.port}` : killCommand(pid);
  const canLogIn = client !== null && (client.username === null || client.saslMechanism !== null);
  const firstSteps = isBroker && (isPlaintext || canLogIn) ? clientCommands(command, first, client) : [];

  const url = `${usesTls(securityProtocol) ? 'https' : 'http'}://${formatEndpoint(first)}`;
  const httpRows = [
    ['console', servesHttp ? url : null],
    ['registry', registryUrl],
    ['HTTP login', httpLogin === 'token' && (servesHttp || registryUrl !== null) ? TOKEN_ADVICE : null],
  ] as const;

  const lines = table([
    ...warningLines.map((line, index) => [index === 0 ? 'warning' : '', line] as const),
    ['bootstrap', bootstrapServers],
    ...(httpLogin === 'impossible' ? [] : httpRows),
    ['mode', shortcutModeLine(shortcutMode)],
    ['chaos', chaosSeed === undefined ? null : `seed ${chaosSeed}, gentle; some requests will fail on purpose`],
    ['security', isPlaintext || client !== null ? null : securityProtocol],
    ...(client === null ? [] : clientRows(client, first)),
    ['AWS IAM', client?.awsIam ? 'each --user is an access key; IAM policies are not evaluated' : null],
    ['OIDC', client?.oidc ? `${url}/oauth/token   (this token endpoint is for tests only)` : null],
    ['listens on', listening.map(formatEndpoint).join(', ')],
    ['advertised', isBroker ? advertisedText(advertised) : null],
    ...(isBroker && !listening.every(({ host }) => isLoopback(host)) ? portMappingAdvice(advertised, first) : []).map(
      (line) => ['', line] as const,
    ),
    isCluster
      ? ['brokers', brokers.map((broker) => `${broker.nodeId} (process ${broker.pid})`).join(', ')]
      : ['node id', String(brokers[0]?.nodeId)],
    ['cluster id', facts.clusterId],
    ['data', dataText(facts.dataDirectories)],
    ['log', detached?.logPath ?? null],
    ['process id', isCluster ? `${pid} (supervisor)` : String(pid)],
    ...[...(status === null ? [] : [status]), ...firstSteps].map(
      (line, index) => [index === 0 ? 'try' : '', line] as const,
    ),
    ['stop', detached ? stop : `Ctrl-C   or   ${stop}`],
    ['', detached && process.platform === 'win32' ? REINSTALL_ADVICE : null],
  ]);

  const protocol = emulated === null ? `speaking Apache Kafka ${KAFKA_RELEASE}` : `emulating Apache Kafka ${emulated}`;
  return ['', `  Ottla ${version}, ${protocol}`, '', ...lines, ''].join('\n');
}

/**
 * Lists the client settings under librdkafka's names. Java clients and Kafka's tools can use the generated
 * `client.properties` file instead.
 */
function clientRows(client: ClientSettings, address: Endpoint): (readonly [string, string])[] {
  const settings = [
    ['security.protocol', client.securityProtocol],
    ['ssl.ca.location', client.caFile],
    ['sasl.mechanism', client.saslMechanism],
    ['sasl.username', client.username],
    ['sasl.password', client.username === null ? null : '(as given with --user)'],
  ].filter(([, value]) => value !== null);
  return [
    ...settings.map(([name, value], index) => [index === 0 ? 'clients' : '', `${name}=${value}`] as const),
    ...(client.kerberos === null
      ? [['Java tools', client.propertiesFile] as const]
      : kerberosRows(client.kerberos, address)),
  ];
}

function kerberosRows(files: KerberosFiles, address: Endpoint): (readonly [string, string])[] {
  const { realm, kdcAddress, krb5ConfFile, propertiesFile, librdkafkaFile } = files;
  const option = jvmProperty('java.security.krb5.conf', krb5ConfFile);
  // Kafka's scripts split KAFKA_OPTS at every space, even between quotes.
  const variable = option.includes('"') ? 'JAVA_TOOL_OPTIONS' : 'KAFKA_OPTS';
  return [
    ['Kerberos', `realm ${realm}, KDC on ${kdcAddress}; this KDC is for tests only`],
    ['Java tools', propertiesFile],
    ['', `with ${variable}=${shellWord(option)}`],
    ...setVariableCommands('KRB5_CONFIG', krb5ConfFile).map(
      (line, index) => [index === 0 ? 'MIT clients' : '', line] as const,
    ),
    ['', `kcat -F ${shellWord(librdkafkaFile)} -b ${shellWord(formatEndpoint(address))} -L`],
  ];
}

/** Returns commands that write and read a first record, with only the flags that this broker needs. */
function clientCommands(command: string, address: Endpoint, client: ClientSettings | null): string[] {
  const bootstrap = formatEndpoint(address);
  const flags = [
    bootstrap === 'localhost:9092' ? '' : ` --bootstrap ${shellWord(bootstrap)}`,
    client === null ? '' : ` --command-config ${shellWord(client.propertiesFile)}`,
  ].join('');
  return [`${command} produce greetings hello${flags}`, `${command} consume greetings --from-beginning${flags}`];
}

/**
 * Returns advice on port mappings. The broker cannot detect a mapping, because the Kafka protocol does not carry the
 * address that a client connected to.
 */
function portMappingAdvice(advertised: readonly string[], { port }: Endpoint): string[] {
  if (advertised.length > 0) return ['Clients must be able to reach this. Change it with --advertise host:port.'];
  return [
    'Behind a port mapping (a container, a tunnel), that is the internal address, which clients',
    `may be unable to reach. Set the external address, for example with --advertise localhost:${port}.`,
  ];
}

export function advertisedText(advertised: readonly string[]): string {
  return advertised.length === 0 ? 'the address on which each connection arrives' : advertised.join(', ');
}

export function dataText(dataDirectories: readonly string[]): string {
  return dataDirectories.length === 0 ? 'in memory only (ephemeral)' : dataDirectories.join(', ');
}

/** Rows without a value are left out. */
export function table(rows: readonly (readonly [string, string | null])[], indent = '    '): string[] {
  return rows.flatMap(([name, value]) => (value === null ? [] : [`${indent}${name.padEnd(12)}${printable(value)}`]));
}
