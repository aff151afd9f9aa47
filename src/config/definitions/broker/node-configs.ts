/** Settings for the node's identity, listeners, request limits, topics, quotas and metrics, in alphabetical order. */
import { type ConfigTable, key } from '../../config-key.ts';

export const nodeConfigs = {
  'advertised.listeners': key('LIST', null, 'HIGH', 'read-only', {
    acts: true,
    doc: 'Addresses that clients and other nodes should connect to; defaults to listeners.',
  }),
  'alter.config.policy.class.name': key('CLASS', null, 'LOW', 'read-only', {
    acts: true,
    doc: 'A class that validates config changes. Ottla rejects it; use the policies option of Broker.start.',
  }),
  'auto.create.topics.enable': key('BOOLEAN', 'true', 'HIGH', 'read-only', {
    acts: true,
    doc: 'Whether a Metadata request for a missing topic creates it.',
  }),
  'background.threads': key('INT', '10', 'HIGH', 'cluster-wide', {
    valid: '[1,...]',
    doc: 'Threads for background work; Ottla has one event loop.',
  }),
  'broker.id': key('INT', '-1', 'HIGH', 'read-only', { acts: true, doc: 'Former name of node.id.' }),
  'broker.rack': key('STRING', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Rack of this broker, for placing replicas and for fetching from the nearest one.',
  }),
  'client.quota.callback.class': key('CLASS', null, 'LOW', 'read-only', {
    acts: true,
    doc: 'A class that computes client quotas. Ottla rejects it, because it runs no Java classes.',
  }),
  'config.providers': key('LIST', '', 'LOW', 'cluster-wide', {
    acts: true,
    doc: 'Aliases of the providers that resolve references in other settings from files, directories or environment variables.',
  }),
  'connection.failed.authentication.delay.ms': key('INT', '100', 'LOW', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'How long a client waits for the response to a failed SASL login.',
  }),
  'connections.max.idle.ms': key('LONG', '600000', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'A connection without a request for this long is closed.',
  }),
  'controller.listener.names': key('LIST', null, 'HIGH', 'read-only', {
    required: true,
    acts: true,
    doc: 'Names of the listeners that the controllers use; they are not advertised to clients.',
  }),
  'create.topic.policy.class.name': key('CLASS', null, 'LOW', 'read-only', {
    acts: true,
    doc: 'A class that validates new topics. Ottla rejects it; use the policies option of Broker.start.',
  }),
  'delete.topic.enable': key('BOOLEAN', 'true', 'HIGH', 'read-only', {
    acts: true,
    doc: 'Whether topics may be deleted.',
  }),
  'early.start.listeners': key('LIST', null, 'HIGH', 'read-only', {
    acts: true,
    doc: 'Ottla always opens the controller listeners, for super users, before the ACLs are loaded, and the others afterwards. With an authorizer, another list causes a warning.',
  }),
  'fetch.max.bytes': key('INT', '57671680', 'MEDIUM', 'read-only', {
    valid: '[1024,...]',
    acts: true,
    doc: 'Maximum size of a Fetch response, unless its first batch alone is larger.',
  }),
  'fetch.purgatory.purge.interval.requests': key('INT', '1000', 'MEDIUM', 'read-only'),
  'inter.broker.listener.name': key('STRING', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Name of the listener for traffic between brokers.',
  }),
  'kafka.metrics.polling.interval.secs': key('INT', '10', 'LOW', 'read-only', { valid: '[1,...]' }),
  'kafka.metrics.reporters': key('LIST', '', 'LOW', 'read-only'),
  'listener.security.protocol.map': key(
    'STRING',
    'SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT',
    'LOW',
    'per-broker',
    { acts: true, doc: 'Which security protocol each listener name uses, as NAME:PROTOCOL.' },
  ),
  listeners: key('LIST', 'PLAINTEXT://:9092', 'HIGH', 'per-broker', {
    acts: true,
    doc: 'Addresses to listen on, as NAME://host:port. An empty host binds all interfaces, and IPv6 addresses go in brackets.',
  }),
  'max.connection.creation.rate': key('INT', '2147483647', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Maximum new connections per second; additional connections are delayed.',
  }),
  'max.connections': key('INT', '2147483647', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Maximum number of open connections.',
  }),
  'max.connections.per.ip': key('INT', '2147483647', 'MEDIUM', 'cluster-wide', {
    valid: '[0,...]',
    acts: true,
    doc: 'Maximum number of open connections from one IP address.',
  }),
  'max.connections.per.ip.overrides': key('STRING', '', 'MEDIUM', 'cluster-wide', {
    acts: true,
    doc: 'Per-host exceptions to max.connections.per.ip, as a list of host:count.',
  }),
  'max.incremental.fetch.session.cache.slots': key('INT', '1000', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Maximum number of cached incremental fetch sessions.',
  }),
  'max.request.partition.size.limit': key('INT', '2000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Maximum number of partitions in a DescribeTopicPartitions response.',
  }),
  'metric.reporters': key('LIST', 'org.apache.kafka.common.metrics.JmxReporter', 'LOW', 'cluster-wide'),
  'metrics.num.samples': key('INT', '2', 'LOW', 'read-only', { valid: '[1,...]' }),
  'metrics.recording.level': key('STRING', 'INFO', 'LOW', 'read-only'),
  'metrics.sample.window.ms': key('LONG', '30000', 'LOW', 'read-only', { valid: '[1,...]' }),
  'node.id': key('INT', null, 'HIGH', 'read-only', {
    valid: '[0,...]',
    required: true,
    acts: true,
    doc: 'ID of this node, which must be unique in the cluster.',
  }),
  'num.io.threads': key('INT', '8', 'HIGH', 'cluster-wide', {
    valid: '[1,...]',
    doc: 'Request threads; Ottla has one event loop.',
  }),
  'num.network.threads': key('INT', '3', 'HIGH', 'cluster-wide', {
    valid: '[1,...]',
    doc: 'Network threads per listener; Ottla has one event loop.',
  }),
  'num.partitions': key('INT', '1', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Default partition count for new topics.',
  }),
  'process.roles': key('LIST', null, 'HIGH', 'read-only', {
    valid: '[broker, controller]',
    required: true,
    acts: true,
    doc: 'Roles of this node: broker, controller or both.',
  }),
  'producer.purgatory.purge.interval.requests': key('INT', '1000', 'MEDIUM', 'read-only'),
  'queued.max.request.bytes': key('LONG', '-1', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Maximum total size of in-flight requests across all connections; -1 means no limit.',
  }),
  'queued.max.requests': key('INT', '500', 'HIGH', 'read-only', { valid: '[1,...]' }),
  'quota.window.num': key('INT', '11', 'LOW', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Number of samples over which client quota usage is averaged.',
  }),
  'quota.window.size.seconds': key('INT', '1', 'LOW', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Length of each sample in the quota window.',
  }),
  'request.timeout.ms': key('INT', '30000', 'HIGH', 'read-only', {
    acts: true,
    doc: 'How long a request to another node may take.',
  }),
  'server.max.startup.time.ms': key('LONG', '9223372036854775807', 'MEDIUM', 'read-only', {
    valid: '[0,...]',
    internal: true,
  }),
  'socket.connection.setup.timeout.max.ms': key('LONG', '30000', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'The limit up to which the connection setup timeout doubles.',
  }),
  'socket.connection.setup.timeout.ms': key('LONG', '10000', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'How long connecting to another node may take, including TLS and SASL. It doubles each time that it expires.',
  }),
  'socket.listen.backlog.size': key('INT', '50', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    doc: 'Length of the accept queue; Ottla always uses 512.',
  }),
  'socket.receive.buffer.bytes': key('INT', '102400', 'HIGH', 'read-only', {
    doc: 'Receive buffer size of client sockets; Ottla leaves it to the kernel.',
  }),
  'socket.request.max.bytes': key('INT', '104857600', 'HIGH', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Maximum request size; the broker closes a connection that sends a larger request.',
  }),
  'socket.send.buffer.bytes': key('INT', '102400', 'HIGH', 'read-only', {
    doc: 'Send buffer size of client sockets; Ottla leaves it to the kernel.',
  }),
  'telemetry.max.bytes': key('INT', '1048576', 'LOW', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'Maximum size of a client metrics push, compressed or not.',
  }),
  'unstable.api.versions.enable': key('BOOLEAN', 'false', 'HIGH', 'read-only', {
    internal: true,
    doc: 'Whether unreleased API versions are enabled; Ottla has none.',
  }),
  'unstable.feature.versions.enable': key('BOOLEAN', 'false', 'HIGH', 'read-only', {
    internal: true,
    doc: 'Whether unreleased feature levels are allowed; Ottla has none.',
  }),
} satisfies ConfigTable;
