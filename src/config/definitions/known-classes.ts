/**
 * Validates settings that name a Java class. Ottla cannot run Java code, so it accepts only classes that ship with
 * Kafka and whose behaviour it has built in. Any other class is an error, and is never ignored.
 */
import { ConfigError } from '../config-key.ts';

const principalBuilder = 'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder';
const oauth = 'org.apache.kafka.common.security.oauthbearer';

/** The values of `sasl.server.callback.handler.class`. Kafka 3.1 to 3.9 also had the class in the package `secured`. */
export const saslServerHandlers = {
  gssapi: 'org.apache.kafka.common.security.authenticator.SaslServerCallbackHandler',
  plain: 'org.apache.kafka.common.security.plain.internals.PlainServerCallbackHandler',
  scram: 'org.apache.kafka.common.security.scram.internals.ScramServerCallbackHandler',
  signedTokens: [
    `${oauth}.OAuthBearerValidatorCallbackHandler`,
    `${oauth}.secured.OAuthBearerValidatorCallbackHandler`,
  ],
  unsecuredTokens: `${oauth}.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler`,
} as const;

/** The class names that each setting accepts. Some of these settings hold class names but are not of type CLASS. */
const knownClasses: Readonly<Record<string, readonly string[]>> = {
  'principal.builder.class': [principalBuilder],
  'ssl.engine.factory.class': ['org.apache.kafka.common.security.ssl.DefaultSslEngineFactory'],
  'sasl.oauthbearer.jwt.retriever.class': [`${oauth}.DefaultJwtRetriever`, `${oauth}.ClientCredentialsJwtRetriever`],
  'sasl.oauthbearer.jwt.validator.class': [`${oauth}.DefaultJwtValidator`, `${oauth}.BrokerJwtValidator`],
  'sasl.server.callback.handler.class': Object.values(saslServerHandlers).flat(),
  'sasl.client.callback.handler.class': [
    'org.apache.kafka.common.security.authenticator.SaslClientCallbackHandler',
    `${oauth}.internals.OAuthBearerSaslClientCallbackHandler`,
  ],
  'sasl.login.callback.handler.class': [
    `${oauth}.OAuthBearerLoginCallbackHandler`,
    `${oauth}.secured.OAuthBearerLoginCallbackHandler`,
    `${oauth}.internals.unsecured.OAuthBearerUnsecuredLoginCallbackHandler`,
  ],
  'sasl.login.class': [
    'org.apache.kafka.common.security.authenticator.DefaultLogin',
    'org.apache.kafka.common.security.kerberos.KerberosLogin',
    `${oauth}.internals.OAuthBearerRefreshingLogin`,
  ],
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
  'group.share.dlq.manager.class.name': [
    'org.apache.kafka.server.share.dlq.DefaultShareGroupDLQManager',
    'org.apache.kafka.server.share.dlq.NoOpShareGroupDLQManager',
  ],
  'group.streams.assignors': ['sticky', 'org.apache.kafka.coordinator.group.streams.assignor.StickyTaskAssignor'],
  'group.streams.topology.description.plugin.class': [
    'org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin',
  ],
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
