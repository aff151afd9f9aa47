/** Checks the constraints that involve several settings of a node. The rules are the same as Kafka's. */

import { resolve } from 'node:path';
import { type BrokerSettings, logRetentionMs, logRollJitterMs, logRollMs } from '../broker-settings.ts';
import { type ConfigError, settingError } from '../config-key.ts';
import { elementsOf } from '../config-value.ts';
import { repeatedTagProblem } from '../group-config.ts';
import { usesSasl, usesTls } from '../listener-protocols.ts';
import type { Endpoint, Listener, QuorumVoter } from '../listeners.ts';
import type { ConfigFindings } from '../sources/given-settings.ts';
import { assertTieredBroker } from '../tiered-storage.ts';

/** The part of `NodeConfig` that these checks read. */
export interface NodeView extends BrokerSettings {
  readonly advertisedListenersConfigured: boolean;
  readonly profile: 'developer' | 'kafka';
  readonly nodeId: number;
  readonly isBroker: boolean;
  readonly isController: boolean;
  readonly listeners: readonly Listener[];
  readonly brokerListeners: readonly Listener[];
  readonly controllerListeners: readonly Listener[];
  readonly advertisedBrokerListeners: readonly Listener[];
  readonly advertisedControllerListeners: readonly Listener[];
  readonly controllerListenerNames: readonly string[];
  readonly securityProtocols: ReadonlyMap<string, string>;
  readonly interBrokerListenerName: string;
  readonly quorumVoters: readonly QuorumVoter[];
  readonly quorumBootstrapServers: readonly Endpoint[];
}

export function checkTopology(config: NodeView, findings: ConfigFindings): void {
  if (config.number('node.id') !== config.number('broker.id')) {
    findings.problem('node.id and broker.id differ. Remove broker.id, or give both the same value.', [
      'node.id',
      'broker.id',
    ]);
  }
  checkSettings(config, findings);
  // Each of these checks stops at its first violated rule, because later violations would only be consequences of the
  // first.
  findings.attempt(() => assertQuorumIsNamed(config));
  findings.attempt(() => assertQuorum(config));
  findings.attempt(() => assertListeners(config));
}

export function checkSettings(config: BrokerSettings, findings: ConfigFindings): void {
  if (config.number('log.cleaner.threads') < 1)
    findings.problem('log.cleaner.threads must be at least 1.', ['log.cleaner.threads']);
  applySettingRules(config, (rule) => findings.attempt(rule));
}

function assertCordonedDirectories(config: BrokerSettings): void {
  const cordoned = config.list('cordoned.log.dirs');
  if (cordoned.includes('*')) {
    ensure(
      cordoned.length === 1,
      'cordoned.log.dirs has both * and other entries. Use either * or a list of directories.',
      'cordoned.log.dirs',
    );
    return;
  }
  // Compare absolute paths, because DescribeLogDirs reports those even if relative paths are configured.
  const paths = (config.listOrNull('log.dirs') ?? config.list('log.dir')).map((directory) => resolve(directory));
  const unknown = cordoned.filter((directory) => !paths.includes(resolve(directory)));
  const message = `cordoned.log.dirs has ${unknown.join(', ')}, but can only list directories from log.dirs or log.dir.`;
  ensure(unknown.length === 0, message, 'cordoned.log.dirs', 'log.dirs', 'log.dir');
}

/** Checks the rules that do not involve the node's topology. They also apply to dynamic changes. */
export function assertSettingsConsistent(config: BrokerSettings): void {
  applySettingRules(config, (rule) => rule());
}

function applySettingRules(config: BrokerSettings, apply: (rule: () => void) => void): void {
  const check = (condition: boolean, message: string, ...names: string[]): void =>
    apply(() => ensure(condition, message, ...names));
  const givenAs = (stem: string): string =>
    ['ms', 'minutes', 'hours'].map((unit) => `${stem}.${unit}`).find((name) => config.settings.has(name)) ??
    `${stem}.ms`;

  check(logRollMs(config) >= 1, `${givenAs('log.roll')} is too low. The minimum is 1.`, givenAs('log.roll'));
  check(
    logRollJitterMs(config) >= 0,
    `${givenAs('log.roll.jitter')} is too low. The minimum is 0.`,
    givenAs('log.roll.jitter'),
  );
  const retentionMs = logRetentionMs(config);
  check(
    retentionMs >= 1 || retentionMs === -1,
    `${givenAs('log.retention')} is too low. Use 1 or more, or -1 for no limit.`,
    givenAs('log.retention'),
  );

  check(
    config.list('log.dirs').length + config.list('log.dir').length > 0,
    'No log directory is configured. Set log.dirs or log.dir.',
    'log.dirs',
    'log.dir',
  );
  apply(() => assertCordonedDirectories(config));
  apply(() => assertTieredBroker(config));

  check(
    config.number('log.cleaner.dedupe.buffer.size') / Math.max(config.number('log.cleaner.threads'), 1) > 1024 * 1024,
    `log.cleaner.dedupe.buffer.size is too small for log.cleaner.threads=${config.number('log.cleaner.threads')}. Allow more than 1MB for each thread.`,
    'log.cleaner.dedupe.buffer.size',
    'log.cleaner.threads',
  );

  const fetchWaitMs = config.number('replica.fetch.wait.max.ms');
  check(
    fetchWaitMs <= config.number('replica.socket.timeout.ms'),
    'replica.fetch.wait.max.ms exceeds replica.socket.timeout.ms, so idle replica fetches would time out. Lower the first or raise the second.',
    'replica.fetch.wait.max.ms',
    'replica.socket.timeout.ms',
  );
  check(
    fetchWaitMs <= config.number('replica.lag.time.max.ms'),
    'replica.fetch.wait.max.ms exceeds replica.lag.time.max.ms, so idle followers would drop out of the ISR. Lower the first or raise the second.',
    'replica.fetch.wait.max.ms',
    'replica.lag.time.max.ms',
  );

  const queuedBytes = config.number('queued.max.request.bytes');
  check(
    queuedBytes <= 0 || queuedBytes >= config.number('socket.request.max.bytes'),
    'queued.max.request.bytes is below socket.request.max.bytes, so the largest request would not fit. Raise the first or lower the second.',
    'queued.max.request.bytes',
    'socket.request.max.bytes',
  );
  check(
    config.number('max.connections.per.ip') > 0 || config.text('max.connections.per.ip.overrides') !== '',
    'max.connections.per.ip is zero, so no client could connect. Raise it, or allow some hosts in max.connections.per.ip.overrides.',
    'max.connections.per.ip',
    'max.connections.per.ip.overrides',
  );
  apply(() => assertConnectionOverrides(config.text('max.connections.per.ip.overrides')));

  const idleMs = config.number('connections.max.idle.ms');
  const authenticationDelayMs = config.number('connection.failed.authentication.delay.ms');
  check(
    idleMs < 0 || authenticationDelayMs < idleMs,
    `Set connection.failed.authentication.delay.ms=${authenticationDelayMs} lower than connections.max.idle.ms=${idleMs}, ` +
      'or connections would be closed before they receive the authentication error.',
    'connection.failed.authentication.delay.ms',
    'connections.max.idle.ms',
  );

  for (const kind of ['consumer', 'share', 'streams'] as const) apply(() => assertGroupBounds(config, kind));
  apply(() => atLeast(config, 'group.share.max.share.sessions', 'group.share.max.size'));
  apply(() => assertStreamsSettings(config));

  for (const name of ['offsets.topic.compression.codec', 'share.coordinator.state.topic.compression.codec'] as const) {
    const codec = config.number(name);
    check(codec >= 0 && codec < CODEC_COUNT, `${name} is ${codec}, which is not the ID of a compression codec.`, name);
  }
}

/** The number of compression codecs: none, gzip, snappy, lz4 and zstd. */
const CODEC_COUNT = 5;

/** Validates a comma-separated list of `host:count`. Trailing commas are allowed. */
function assertConnectionOverrides(text: string): void {
  const entries = elementsOf(text);
  while (entries.at(-1) === '') entries.pop();
  for (const entry of entries) {
    const colon = entry.lastIndexOf(':');
    ensure(
      colon >= 0,
      `max.connections.per.ip.overrides has "${entry}", which is not of the form host:count.`,
      'max.connections.per.ip.overrides',
    );
    const count = entry.slice(colon + 1).trim();
    ensure(
      /^[+-]?[0-9]+$/.test(count) && Math.abs(Number(count)) < 2 ** 31,
      `max.connections.per.ip.overrides has the count "${count}", which is not a 32-bit integer.`,
      'max.connections.per.ip.overrides',
    );
  }
}

function assertGroupBounds(config: BrokerSettings, kind: 'consumer' | 'share' | 'streams'): void {
  for (const what of ['heartbeat.interval.ms', 'session.timeout.ms', 'assignment.interval.ms'] as const) {
    const [lowest, value, highest] = [
      `group.${kind}.min.${what}`,
      `group.${kind}.${what}`,
      `group.${kind}.max.${what}`,
    ] as const;
    atLeast(config, highest, lowest);
    atLeast(config, value, lowest);
    ensure(config.number(value) <= config.number(highest), `${value} cannot exceed ${highest}.`, value, highest);
  }
  const [session, heartbeat] = [`group.${kind}.session.timeout.ms`, `group.${kind}.heartbeat.interval.ms`] as const;
  ensure(
    config.number(heartbeat) < config.number(session),
    `Set ${heartbeat} lower than ${session}.`,
    heartbeat,
    session,
  );
}

function assertStreamsSettings(config: BrokerSettings): void {
  for (const kind of ['standby', 'warmup'] as const) {
    const [count, highest] = [`group.streams.num.${kind}.replicas`, `group.streams.max.${kind}.replicas`] as const;
    ensure(config.number(count) <= config.number(highest), `${count} cannot exceed ${highest}.`, count, highest);
  }
  atLeast(config, 'group.streams.task.offset.interval.ms', 'group.streams.min.task.offset.interval.ms');
  const tags = 'group.streams.rack.aware.assignment.tags';
  const problem = repeatedTagProblem(tags, config.settings.get(tags) ?? '');
  if (problem !== null) throw settingError(problem, tags);
}

function atLeast(
  config: BrokerSettings,
  upper: Parameters<BrokerSettings['number']>[0],
  lower: Parameters<BrokerSettings['number']>[0],
): void {
  ensure(config.number(upper) >= config.number(lower), `${upper} cannot be lower than ${lower}.`, upper, lower);
}

function isSingleNode(config: NodeView): boolean {
  return config.profile === 'developer' && config.isController && config.isBroker;
}

function assertQuorumIsNamed(config: NodeView): void {
  if (config.quorumVoters.length === 0 && config.quorumBootstrapServers.length === 0 && !isSingleNode(config)) {
    throw settingError(
      'process.roles is set, but no controller address is. ' +
        'List the controllers in controller.quorum.bootstrap.servers or controller.quorum.voters.',
      'process.roles',
      'controller.quorum.bootstrap.servers',
      'controller.quorum.voters',
    );
  }
}

function assertQuorum(config: NodeView): void {
  const voterIds = config.quorumVoters.map((voter) => voter.voterId);
  const voters = `controller.quorum.voters (${voterIds.join(', ')})`;

  if (config.isController) {
    ensure(
      voterIds.length === 0 || voterIds.includes(config.nodeId),
      `${config.profile === 'developer' ? 'The default configuration' : 'process.roles'} makes node ${config.nodeId} a controller, but it is missing from ${voters}. Add it to the voters, or change node.id.`,
      ...(config.profile === 'developer' ? [] : ['process.roles']),
      'controller.quorum.voters',
      'node.id',
    );

    // A single node with the developer profile is the only voter, and opens no controller port.
    if (isSingleNode(config) && config.controllerListeners.length === 0) return;
    ensure(
      config.advertisedControllerListeners.length > 0,
      'A controller needs a controller listener. Add one to listeners, with a name from controller.listener.names.',
      'listeners',
      'controller.listener.names',
    );
    const names = config.listeners.map((listener) => listener.name);
    ensure(
      config.controllerListenerNames.every((name) => names.includes(name)),
      'On a controller, every name in controller.listener.names needs an entry in listeners. Add the missing listener.',
      'controller.listener.names',
      'listeners',
    );
    ensure(
      config.isBroker || config.brokerListeners.length === 0,
      'With process.roles=controller, the node serves no clients. Remove the listeners that are not in controller.listener.names.',
      'process.roles',
      'controller.listener.names',
    );
    return;
  }

  ensure(
    !voterIds.includes(config.nodeId),
    `process.roles makes node ${config.nodeId} only a broker, but it is listed in ${voters}. Give it another ID, or add the controller role.`,
    'process.roles',
    'controller.quorum.voters',
  );
  ensure(
    config.controllerListenerNames.length > 0,
    "controller.listener.names is empty. A broker needs the name of the controllers' listener to connect to them.",
    'controller.listener.names',
  );
  ensure(
    config.controllerListeners.length === 0,
    'This node is only a broker, so it cannot open a controller listener. Remove the names in controller.listener.names from listeners.',
    'controller.listener.names',
    'listeners',
  );
  for (const name of config.controllerListenerNames) {
    ensure(
      config.securityProtocols.has(name),
      `controller.listener.names has ${name}, which has no security protocol. Add it to listener.security.protocol.map. ` +
        'It defaults to PLAINTEXT only if that map is not set and no listener uses another protocol.',
      'controller.listener.names',
      'listener.security.protocol.map',
    );
  }
}

function assertListeners(config: NodeView): void {
  const known = [...config.listeners.map((listener) => listener.name), ...config.controllerListenerNames];
  for (const name of config.list('early.start.listeners')) {
    ensure(
      known.includes(name.toUpperCase()),
      `early.start.listeners has the unknown listener ${name}. Use a name from listeners or controller.listener.names.`,
      'early.start.listeners',
      'listeners',
      'controller.listener.names',
    );
  }

  const advertised = config.advertisedBrokerListeners.map((listener) => listener.name);
  if (config.isBroker) {
    const names = config.listeners.map((listener) => listener.name);
    ensure(
      advertised.length > 0,
      'This broker advertises no listener for clients. Add one whose name is not in controller.listener.names.',
      'controller.listener.names',
    );
    if (!advertised.includes(config.interBrokerListenerName)) throw interBrokerError(config);
    ensure(
      advertised.every((name) => names.includes(name)),
      `advertised.listeners has the names ${advertised.join(',')}, but listeners has ${names.join(',')}. ` +
        'Add the missing listener, or stop advertising it.',
      'advertised.listeners',
      'listeners',
    );
  }

  // A wildcard bind address is fine if the node advertises the address that each client connected to.
  if (config.profile === 'developer' && !config.advertisedListenersConfigured) return;
  for (const { host } of [...config.advertisedBrokerListeners, ...config.advertisedControllerListeners]) {
    ensure(
      host !== '0.0.0.0',
      'Clients cannot connect to 0.0.0.0. ' +
        (config.settings.get('advertised.listeners')?.includes(host)
          ? ''
          : 'It is in listeners, which are advertised by default. ') +
        'Set advertised.listeners to a host name or address that they can reach.',
      'advertised.listeners',
      'listeners',
    );
  }
}

/** The name of the inter-broker listener comes from one of two settings, or from a default. */
function interBrokerError(config: NodeView): ConfigError {
  const { interBrokerListenerName: wanted, brokerListeners, advertisedBrokerListeners: advertised } = config;
  const choices = advertised.map(({ name }) => name).join(', ');
  const list = brokerListeners.some(({ name }) => name === wanted) ? 'advertised.listeners' : 'listeners';
  if (config.isSet('inter.broker.listener.name')) {
    return settingError(
      `inter.broker.listener.name is ${wanted}, but ${list} has no broker listener of that name. Set it to one of: ${choices}.`,
      'inter.broker.listener.name',
      list,
    );
  }
  if (!config.isSet('security.inter.broker.protocol')) {
    return settingError(
      `${list} has no listener named ${wanted}, which brokers use between them by default. Set inter.broker.listener.name to one of: ${choices}.`,
      list,
      'inter.broker.listener.name',
    );
  }
  const subject = `security.inter.broker.protocol is ${wanted}`;
  const other = advertised.find(({ securityProtocol }) => securityProtocol === wanted);
  if (other !== undefined) {
    return settingError(
      `${subject}, but ${list} has no listener of that name. Replace it with inter.broker.listener.name=${other.name}.`,
      'security.inter.broker.protocol',
      list,
      'inter.broker.listener.name',
    );
  }
  const protocols = config.listeners.map(({ securityProtocol }) => securityProtocol);
  let lack = `${list} has no listener of that name`;
  if (wanted.endsWith('SSL') && !protocols.some(usesTls)) lack = 'no listener has TLS';
  else if (wanted.startsWith('SASL') && !protocols.some(usesSasl)) lack = 'no listener has SASL';
  return settingError(
    `${subject}, but ${lack}. Add ${wanted}://HOST:PORT to ${list}, or remove the setting.`,
    'security.inter.broker.protocol',
    list,
  );
}

function ensure(condition: boolean, message: string, ...names: string[]): void {
  if (!condition) throw settingError(message, ...names);
}
