/**
 * Ottla's own settings. Given the same properties file, Apache Kafka logs a warning about them and starts normally.
 * They are kept out of Kafka's tables, so DescribeConfigs lists only those that are set.
 */
import { type ConfigTable, key } from '../config-key.ts';

export const ottlaConfigs = {
  'ottla.emulate.release': key('STRING', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'The Apache Kafka release whose API versions, defaults and validation clients see: 2.8, 3.0 to 3.9, or 4.0 to 4.4. --emulate also sets it.',
  }),
  'ottla.ephemeral.max.bytes': key('LONG', null, 'MEDIUM', 'read-only', {
    valid: '[1048576,...]',
    acts: true,
    doc: 'Maximum bytes that an ephemeral broker keeps in memory; above it, producers get KAFKA_STORAGE_ERROR. The default depends on the memory available to the process.',
  }),
  'ottla.explain.log.enable': key('BOOLEAN', 'false', 'LOW', 'read-only', {
    acts: true,
    doc: 'Logs each problem or skipped backlog that ottla explain would find, once. It is on for ottla start in the developer profile without --managed.',
  }),
  'ottla.fast.rejoin.enable': key('BOOLEAN', 'false', 'LOW', 'read-only', {
    acts: true,
    doc: 'When a member joins a group, removes the members whose clients have closed their connections. It is on under ottla run, and for ottla start in the developer profile without --managed.',
  }),
  'ottla.fetch.max.wait.ms': key('INT', '0', 'LOW', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'The longest wait of an empty fetch of a group member whose fetch.min.bytes is at most 1, so that idle consumers close sooner. Readers outside a group, kafka-go, sarama and franz-go keep their whole wait. 0 means no cap.',
  }),
  'ottla.gc.tuning.enable': key('BOOLEAN', 'true', 'LOW', 'read-only', {
    acts: true,
    doc: "Lets the CLI adjust V8's heap growth, which saves CPU time with large batches and uses more memory. An embedded broker never changes V8's flags.",
  }),
  'ottla.http.allowed.hosts': key('LIST', '', 'LOW', 'read-only', {
    acts: true,
    doc: "Further host names that the HTTP API, the schema registry and a metrics port on loopback accept in the Host header. They always accept localhost, IP addresses and the listeners' names.",
  }),
  'ottla.http.enable': key('BOOLEAN', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Serves the HTTP API on the broker listeners. By default, only loopback listeners in the developer profile serve it. --http also sets it.',
  }),
  'ottla.instant.visibility.enable': key('BOOLEAN', null, 'LOW', 'read-only', {
    acts: true,
    doc: 'Lets clients use a new topic, partition or ACL as soon as its creation returns. With false, the first use fails. It defaults to ottla.shortcuts.enable, but OTTLA_SHORTCUTS=minimal keeps it on.',
  }),
  'ottla.log.level': key('STRING', 'info', 'MEDIUM', 'read-only', {
    valid: '[trace, debug, info, warn, error]',
    acts: true,
    doc: 'The initial log level. --log-level and KAFKA_LOG4J_ROOT_LOGLEVEL also set it.',
  }),
  'ottla.metrics.host': key('STRING', '127.0.0.1', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Address of the metrics and health endpoints; 0.0.0.0 or :: binds all interfaces.',
  }),
  'ottla.metrics.max.group.offsets': key('INT', '20000', 'LOW', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Maximum number of committed offsets, across all groups, that /metrics reports with their lag. ottla_metrics_omitted_groups counts the groups affected.',
  }),
  'ottla.metrics.max.groups': key('INT', '2000', 'LOW', 'read-only', {
    valid: '[0,...]',
    acts: true,
    doc: 'Maximum number of groups whose members, offsets and lag /metrics reports. ottla_metrics_omitted_groups counts the rest.',
  }),
  'ottla.metrics.port': key('INT', null, 'MEDIUM', 'read-only', {
    valid: '[0,...,65535]',
    acts: true,
    doc: 'Port for /metrics, /healthz and /readyz; 0 picks a free port. They are disabled if it is not set.',
  }),
  'ottla.old.clients.enable': key('BOOLEAN', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Serves the request versions that Apache Kafka 4.0 removed (KIP-896). By default, only the developer profile serves them.',
  }),
  'ottla.reset.enable': key('BOOLEAN', 'false', 'MEDIUM', 'read-only', {
    acts: true,
    doc: "Allows the control API's reset, which deletes all records, on a broker that keeps its data on disk. An ephemeral broker always allows it.",
  }),
  'ottla.sasl.aws.iam.region': key('STRING', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'The AWS region for which an IAM login must be signed. By default, any region is accepted.',
  }),
  'ottla.sasl.jaas.file': key('STRING', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Path of a JAAS file with a KafkaServer section. -Djava.security.auth.login.config in KAFKA_OPTS also sets it.',
  }),
  'ottla.sasl.kerberos.config.file': key('STRING', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Path of krb5.conf, if it is not /etc/krb5.conf. -Djava.security.krb5.conf in KAFKA_OPTS also sets it.',
  }),
  'ottla.sasl.kerberos.realm': key('STRING', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'The default Kerberos realm, in place of the one in krb5.conf. -Djava.security.krb5.realm in KAFKA_OPTS also sets it.',
  }),
  'ottla.sasl.oauthbearer.expected.scope': key('LIST', '', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'A JWT must have all of these scopes. By default, it needs none.',
  }),
  'ottla.schema.registry.compatibility': key('STRING', 'BACKWARD', 'MEDIUM', 'read-only', {
    acts: true,
    doc: "The schema registry's compatibility level until PUT /config sets one: NONE, BACKWARD, FORWARD, FULL, or one of the last three with _TRANSITIVE.",
  }),
  'ottla.schema.registry.enable': key('BOOLEAN', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Serves the schema registry on every broker listener, without the HTTP API. By default, the listeners that serve the HTTP API serve it. --registry and --no-registry also set it.',
  }),
  'ottla.schema.registry.port': key('INT', null, 'MEDIUM', 'read-only', {
    valid: '[0,...,65535]',
    acts: true,
    doc: "A second port for the schema registry, with the client listener's addresses, TLS and logins; 0 picks a free port. It switches the registry on. --registry-port also sets it.",
  }),
  'ottla.schema.registry.topic': key('STRING', '_schemas', 'LOW', 'read-only', {
    acts: true,
    doc: 'The topic in which the schema registry keeps its schemas. The first write creates it.',
  }),
  'ottla.short.waits.enable': key('BOOLEAN', 'false', 'LOW', 'read-only', {
    acts: true,
    doc: 'Makes ottla.fast.rejoin.enable=true and ottla.fetch.max.wait.ms=500 the defaults, unless shortcuts are off.',
  }),
  'ottla.shortcuts.enable': key('BOOLEAN', 'true', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Spares clients the waits and transient errors of Apache Kafka. --no-shortcuts and OTTLA_SHORTCUTS=minimal or false turn it off.',
  }),
  'ottla.ssl.allow.weak.certificates': key('BOOLEAN', 'false', 'LOW', 'read-only', {
    acts: true,
    doc: "Accepts certificates with SHA-1 or MD5 signatures or small keys, by selecting OpenSSL's security level 0. Such certificates can be forged, so use it only for tests.",
  }),
} satisfies ConfigTable;

export type OttlaConfigName = keyof typeof ottlaConfigs;
