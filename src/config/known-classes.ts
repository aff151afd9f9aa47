/**
 * Validates settings that name a Java class. Ottla cannot run Java code, so it accepts only classes that ship with
 * Kafka and whose behaviour it has built in. Any other class is an error, and is never ignored.
 */
import { ConfigError } from './config-key.ts';

const principalBuilder = 'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder';
const oauth = 'org.apache.kafka.common.security.oauthbearer';

/** The accepted classes by setting. Some of these settings hold class names although their type is not CLASS. */
const knownClasses: Readonly<Record<string, readonly string[]>> = {
  'principal.builder.class': [principalBuilder],
  'ssl.engine.factory.class': ['org.apache.kafka.common.security.ssl.DefaultSslEngineFactory'],
  'sasl.oauthbearer.jwt.retriever.class': [`${oauth}.DefaultJwtRetriever`],
  'sasl.oauthbearer.jwt.validator.class': [`${oauth}.DefaultJwtValidator`],
  'metric.reporters': ['org.apache.kafka.common.metrics.JmxReporter'],
  'kafka.metrics.reporters': [],
  'replica.selector.class': ['org.apache.kafka.common.replica.RackAwareReplicaSelector'],
  'group.share.persister.class.name': [
    'org.apache.kafka.server.share.persister.DefaultStatePersister',
    'org.apache.kafka.server.share.persister.NoOpStatePersister',
  ],
  'group.consumer.assignors': [
    'uniform',
    'range',
    'org.apache.kafka.coordinator.group.assignor.UniformAssignor',
    'org.apache.kafka.coordinator.group.assignor.RangeAssignor',
  ],
  'group.share.assignors': ['simple', 'org.apache.kafka.coordinator.group.assignor.SimpleAssignor'],
};

/** The settings whose class names are checked at startup, whatever their type. */
export const classValuedNames: readonly string[] = Object.keys(knownClasses);

const insteadOf: Readonly<Record<string, string>> = {
  'create.topic.policy.class.name': 'Use the policies option of Broker.start instead.',
  'alter.config.policy.class.name': 'Use the policies option of Broker.start instead.',
  'metric.reporters': 'Metrics are served over HTTP.',
  'kafka.metrics.reporters': 'Metrics are served over HTTP.',
};

export function assertKnownClass(name: string, className: string): void {
  const known = Object.hasOwn(knownClasses, name) ? knownClasses[name]! : [];
  if (known.includes(className)) return;
  const instead = Object.hasOwn(insteadOf, name) ? ` ${insteadOf[name]}` : '';
  const choice =
    known.length === 0 ? 'has no built-in class for this setting' : `has only these built in: ${known.join(', ')}`;
  throw ConfigError.invalid(name, className, `Ottla runs no Java classes, and ${choice}.${instead}`);
}
