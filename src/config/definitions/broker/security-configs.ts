/** Settings for authentication, encryption, delegation tokens and authorization, in alphabetical order. */
import { type ConfigTable, key } from '../../config-key.ts';

export const securityConfigs = {
  'authorizer.class.name': key('STRING', '', 'LOW', 'read-only', {
    valid: 'non-null string',
    acts: true,
    doc: 'Enforces ACLs if it is the class name of StandardAuthorizer, AclAuthorizer or SimpleAclAuthorizer. Any other class prevents startup. The authorizer also reads super.users and allow.everyone.if.no.acl.found.',
  }),
  'connections.max.reauth.ms': key('LONG', '0', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'If positive, the time after which a SASL client must authenticate again on its open connection.',
  }),
  'delegation.token.expiry.check.interval.ms': key('LONG', '3600000', 'LOW', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'How often the active controller removes expired delegation tokens.',
  }),
  'delegation.token.expiry.time.ms': key('LONG', '86400000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'How long a delegation token stays valid after it is created or renewed.',
  }),
  'delegation.token.max.lifetime.ms': key('LONG', '604800000', 'MEDIUM', 'read-only', {
    valid: '[1,...]',
    acts: true,
    doc: 'The time after its creation beyond which a delegation token cannot be renewed.',
  }),
  'delegation.token.secret.key': key('PASSWORD', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Enables delegation tokens and signs them. It must be the same on every broker and controller.',
  }),
  'principal.builder.class': key(
    'CLASS',
    'org.apache.kafka.common.security.authenticator.DefaultKafkaPrincipalBuilder',
    'MEDIUM',
    'per-broker',
    {
      acts: true,
      doc: "Only Kafka's default is accepted.",
    },
  ),
  'sasl.client.callback.handler.class': key('CLASS', null, 'MEDIUM', 'read-only'),
  'sasl.enabled.mechanisms': key('LIST', 'GSSAPI', 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'The mechanisms of SASL listeners: GSSAPI, PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER.',
  }),
  'sasl.jaas.config': key('PASSWORD', null, 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'The login module of one mechanism. It applies only with the prefix listener.name.<listener>.<mechanism>.',
  }),
  'sasl.kerberos.kinit.cmd': key('STRING', '/usr/bin/kinit', 'MEDIUM', 'per-broker'),
  'sasl.kerberos.min.time.before.relogin': key('LONG', '60000', 'MEDIUM', 'per-broker'),
  'sasl.kerberos.principal.to.local.rules': key('LIST', 'DEFAULT', 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'The rules that map a Kerberos principal to a user name. The first that applies decides.',
  }),
  'sasl.kerberos.service.name': key('STRING', null, 'MEDIUM', 'per-broker', {
    acts: true,
    doc: "The first component of the broker's Kerberos principal, usually kafka.",
  }),
  'sasl.kerberos.ticket.renew.jitter': key('DOUBLE', '0.05', 'MEDIUM', 'per-broker'),
  'sasl.kerberos.ticket.renew.window.factor': key('DOUBLE', '0.8', 'MEDIUM', 'per-broker'),
  'sasl.login.callback.handler.class': key('CLASS', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'With OAuthBearerLoginCallbackHandler, this node gets its OAUTHBEARER tokens from sasl.oauthbearer.token.endpoint.url. Otherwise it creates unsigned ones.',
  }),
  'sasl.login.class': key('CLASS', null, 'MEDIUM', 'read-only'),
  'sasl.login.connect.timeout.ms': key('INT', null, 'LOW', 'read-only', {
    acts: true,
    doc: 'Added to sasl.login.read.timeout.ms to limit a request to the token endpoint. It is 5000 if unset.',
  }),
  'sasl.login.read.timeout.ms': key('INT', null, 'LOW', 'read-only', {
    acts: true,
    doc: 'Added to sasl.login.connect.timeout.ms to limit a request to the token endpoint. It is 5000 if unset.',
  }),
  'sasl.login.refresh.buffer.seconds': key('SHORT', '300', 'MEDIUM', 'per-broker'),
  'sasl.login.refresh.min.period.seconds': key('SHORT', '60', 'MEDIUM', 'per-broker'),
  'sasl.login.refresh.window.factor': key('DOUBLE', '0.8', 'MEDIUM', 'per-broker', {
    acts: true,
    doc: "The fraction of a token's lifetime, at most 0.9, after which the next login asks the token endpoint for a new one.",
  }),
  'sasl.login.refresh.window.jitter': key('DOUBLE', '0.05', 'MEDIUM', 'per-broker'),
  'sasl.login.retry.backoff.max.ms': key('LONG', '10000', 'LOW', 'read-only', {
    acts: true,
    doc: 'The longest pause between failed requests to the token endpoint.',
  }),
  'sasl.login.retry.backoff.ms': key('LONG', '100', 'LOW', 'read-only', {
    acts: true,
    doc: 'The pause after a failed request to the token endpoint. It doubles with each failure.',
  }),
  'sasl.mechanism.controller.protocol': key('STRING', 'GSSAPI', 'HIGH', 'read-only', {
    acts: true,
    doc: 'The SASL mechanism with which this node logs in to controllers.',
  }),
  'sasl.mechanism.inter.broker.protocol': key('STRING', 'GSSAPI', 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'The SASL mechanism with which this broker logs in to other brokers. A change takes effect at the next start.',
  }),
  'sasl.oauthbearer.allow.unverified.audience': key('BOOLEAN', 'false', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Whether signed tokens of any audience are accepted if no audience is expected.',
  }),
  'sasl.oauthbearer.allow.unverified.issuer': key('BOOLEAN', 'false', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Whether signed tokens of any issuer are accepted if no issuer is expected; only an explicit false stops the start.',
  }),
  'sasl.oauthbearer.assertion.algorithm': key('STRING', 'RS256', 'MEDIUM', 'read-only', {
    valid: '(case insensitive) [ES256, RS256]',
  }),
  'sasl.oauthbearer.assertion.claim.aud': key('STRING', null, 'MEDIUM', 'read-only'),
  'sasl.oauthbearer.assertion.claim.exp.seconds': key('INT', '300', 'LOW', 'read-only', { valid: '[0,...,86400]' }),
  'sasl.oauthbearer.assertion.claim.iss': key('STRING', null, 'MEDIUM', 'read-only'),
  'sasl.oauthbearer.assertion.claim.jti.include': key('BOOLEAN', 'false', 'MEDIUM', 'read-only'),
  'sasl.oauthbearer.assertion.claim.nbf.seconds': key('INT', '60', 'LOW', 'read-only', { valid: '[0,...,3600]' }),
  'sasl.oauthbearer.assertion.claim.sub': key('STRING', null, 'MEDIUM', 'read-only'),
  'sasl.oauthbearer.assertion.file': key('STRING', null, 'MEDIUM', 'read-only'),
  'sasl.oauthbearer.assertion.private.key.file': key('STRING', null, 'MEDIUM', 'read-only'),
  'sasl.oauthbearer.assertion.private.key.passphrase': key('PASSWORD', null, 'MEDIUM', 'read-only'),
  'sasl.oauthbearer.assertion.template.file': key('STRING', null, 'MEDIUM', 'read-only'),
  'sasl.oauthbearer.client.credentials.client.id': key('STRING', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'The client id for the token endpoint. It overrides the clientId option of the login module.',
  }),
  'sasl.oauthbearer.client.credentials.client.secret': key('PASSWORD', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'The client secret for the token endpoint. It overrides the clientSecret option of the login module.',
  }),
  'sasl.oauthbearer.clock.skew.seconds': key('INT', '30', 'LOW', 'read-only', {
    acts: true,
    doc: 'The tolerance for the exp and nbf claims of a signed token.',
  }),
  'sasl.oauthbearer.expected.audience': key('LIST', '', 'HIGH', 'read-only', {
    acts: true,
    doc: 'A signed token must name one of these audiences. If the list is empty, it must name none.',
  }),
  'sasl.oauthbearer.expected.issuer': key('STRING', null, 'HIGH', 'read-only', {
    acts: true,
    doc: 'If set, a signed token must name this issuer.',
  }),
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': key('LONG', '3600000', 'LOW', 'read-only', {
    acts: true,
    doc: 'The age at which the keys for signed tokens are loaded again.',
  }),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms': key('LONG', '10000', 'LOW', 'read-only', {
    acts: true,
    doc: 'How long the start keeps trying to download the keys for signed tokens.',
  }),
  'sasl.oauthbearer.jwks.endpoint.retry.backoff.ms': key('LONG', '100', 'LOW', 'read-only', {
    acts: true,
    doc: 'The first pause between those attempts. It doubles after each one.',
  }),
  'sasl.oauthbearer.jwks.endpoint.url': key('STRING', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'The https:, http: or file: URL of the JSON Web Key Set against which signed tokens are checked.',
  }),
  'sasl.oauthbearer.jwt.retriever.class': key(
    'CLASS',
    'org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever',
    'MEDIUM',
    'read-only',
  ),
  'sasl.oauthbearer.jwt.validator.class': key(
    'CLASS',
    'org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator',
    'MEDIUM',
    'read-only',
  ),
  'sasl.oauthbearer.scope': key('STRING', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'The scope to request from the token endpoint. It overrides the scope option of the login module.',
  }),
  'sasl.oauthbearer.scope.claim.name': key('STRING', 'scope', 'LOW', 'read-only', {
    acts: true,
    doc: 'The claim that holds the scopes of a signed token.',
  }),
  'sasl.oauthbearer.sub.claim.name': key('STRING', 'sub', 'LOW', 'read-only', {
    acts: true,
    doc: 'The claim that holds the user name in a signed token.',
  }),
  'sasl.oauthbearer.token.endpoint.url': key('STRING', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: "The https: or http: URL that issues this node's tokens by the client credentials grant.",
  }),
  'sasl.server.callback.handler.class': key('CLASS', null, 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'Only the handlers that Kafka ships are accepted. OAuthBearerValidatorCallbackHandler selects signed tokens.',
  }),
  'sasl.server.max.receive.size': key('INT', '524288', 'MEDIUM', 'read-only', {
    acts: true,
    doc: 'The maximum size in bytes of a request before SASL authentication.',
  }),
  'security.inter.broker.protocol': key('STRING', 'PLAINTEXT', 'MEDIUM', 'read-only', {
    valid: '[PLAINTEXT, SSL, SASL_PLAINTEXT, SASL_SSL]',
    acts: true,
    doc: 'Security protocol between brokers, used if inter.broker.listener.name is not set.',
  }),
  'security.providers': key('STRING', null, 'LOW', 'read-only', {
    acts: true,
    doc: 'Ottla has no Java security providers. A TLS listener does not start if this is set.',
  }),
  'ssl.allow.dn.changes': key('BOOLEAN', 'false', 'LOW', 'read-only', {
    acts: true,
    doc: 'Whether a key store that is replaced at run time may have another distinguished name.',
  }),
  'ssl.allow.san.changes': key('BOOLEAN', 'false', 'LOW', 'read-only', {
    acts: true,
    doc: 'Whether a key store that is replaced at run time may lose subject alternative names.',
  }),
  'ssl.cipher.suites': key('LIST', '', 'MEDIUM', 'per-broker', {
    acts: true,
    doc: "The cipher suites by Java's names, in order of preference. An empty list selects the defaults of Node.js.",
  }),
  'ssl.client.auth': key('STRING', 'none', 'MEDIUM', 'per-broker', {
    valid: '[required, requested, none]',
    acts: true,
    doc: 'Whether clients must present a certificate. A SASL_SSL listener needs this setting with its prefix.',
  }),
  'ssl.enabled.protocols': key('LIST', 'TLSv1.2,TLSv1.3', 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'The TLS versions. Versions before TLSv1.2 may be listed but are never used.',
  }),
  'ssl.endpoint.identification.algorithm': key('STRING', 'https', 'LOW', 'per-broker', {
    acts: true,
    doc: "With https, a node verifies the host name in another node's certificate. An empty value turns that off.",
  }),
  'ssl.engine.factory.class': key('CLASS', null, 'LOW', 'per-broker', {
    acts: true,
    doc: "Only Kafka's default is accepted.",
  }),
  'ssl.key.password': key('PASSWORD', null, 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'The password of the private key, if the key is encrypted PEM or has a password other than that of its store.',
  }),
  'ssl.keymanager.algorithm': key('STRING', 'SunX509', 'MEDIUM', 'per-broker', {
    acts: true,
    doc: "Only the JDK's own algorithms are accepted. They all behave alike.",
  }),
  'ssl.keystore.certificate.chain': key('PASSWORD', null, 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'The certificate of ssl.keystore.key and its issuers, as PEM text.',
  }),
  'ssl.keystore.key': key('PASSWORD', null, 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'The private key as PEM text, in place of a key store file.',
  }),
  'ssl.keystore.location': key('STRING', null, 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'The key store file. A PEM file holds both the key and its certificates.',
  }),
  'ssl.keystore.password': key('PASSWORD', null, 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'The password of a JKS or PKCS12 key store.',
  }),
  'ssl.keystore.type': key('STRING', 'JKS', 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'The format of the key store: JKS, PKCS12 or PEM.',
  }),
  'ssl.principal.mapping.rules': key('STRING', 'DEFAULT', 'LOW', 'read-only', {
    acts: true,
    doc: "Rules that map a client certificate's distinguished name to a user name. Patterns use RE2 syntax.",
  }),
  'ssl.protocol': key('STRING', 'TLSv1.3', 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'TLSv1.2 limits the connections that this node opens to that version.',
  }),
  'ssl.provider': key('STRING', null, 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'Only SunJSSE is accepted, because Node.js provides TLS.',
  }),
  'ssl.secure.random.implementation': key('STRING', null, 'LOW', 'per-broker', {
    acts: true,
    doc: "Only the JDK's own generators are accepted. OpenSSL's is used in their place.",
  }),
  'ssl.trustmanager.algorithm': key('STRING', 'PKIX', 'MEDIUM', 'per-broker', {
    acts: true,
    doc: "Only the JDK's own algorithms are accepted. They all behave alike.",
  }),
  'ssl.truststore.certificates': key('PASSWORD', null, 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'The trusted certificates as PEM text, in place of a trust store file.',
  }),
  'ssl.truststore.location': key('STRING', null, 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'The trust store file. Without a trust store, the root certificates of Node.js are trusted.',
  }),
  'ssl.truststore.password': key('PASSWORD', null, 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'The password of the trust store. A JKS store loads without it, but is then not checked for integrity.',
  }),
  'ssl.truststore.type': key('STRING', 'JKS', 'MEDIUM', 'per-broker', {
    acts: true,
    doc: 'The format of the trust store: JKS, PKCS12 or PEM.',
  }),
} satisfies ConfigTable;
