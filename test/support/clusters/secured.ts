// Settings for brokers and clients that use TLS, SASL and ACLs. Ottla and Apache Kafka accept the same ones, and none needs a file:
//
//     const broker = await startOttla({ properties: await securedNodeSettings() });
//     const kafka = new Kafka({ brokers: [broker.bootstrap], ...(await kafkajsSecurity('alice')) });

import { createAuthority, issueCertificate } from '../../../src/security/tls/certificate-authority.ts';

export type Settings = Record<string, string>;
export type PasswordMechanism = 'PLAIN' | 'SCRAM-SHA-256' | 'SCRAM-SHA-512';

export interface Certificates {
  readonly caPem: string;
  readonly certificatePem: string;
  readonly keyPem: string;
}

/** The users that PLAIN knows. `node` is the identity of the nodes; it and `admin` are super users. */
export const USERS = ['node', 'admin', 'alice', 'bob'] as const;

export const ACL_SETTINGS: Readonly<Settings> = {
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:node;User:admin',
};

export function passwordOf(user: string): string {
  return `${user}-secret`;
}

/** Creates an authority, and a certificate for `hosts` that it has signed. */
export async function newCertificates(hosts: readonly string[] = ['localhost', '127.0.0.1']): Promise<Certificates> {
  const nowMs = Date.now();
  const authority = await createAuthority({ commonName: 'Test CA', nowMs });
  return { caPem: authority.certificatePem, ...(await issueCertificate(authority, { subject: 'node', hosts, nowMs })) };
}

let shared: Promise<Certificates> | null = null;

/** The certificates that the functions below use by default. They are the same throughout a test file. */
export function sharedCertificates(): Promise<Certificates> {
  shared ??= newCertificates();
  return shared;
}

export function trustSettings({ caPem }: Certificates): Settings {
  return { 'ssl.truststore.type': 'PEM', 'ssl.truststore.certificates': oneLine(caPem) };
}

/** The key store and the trust store of a node. */
export function tlsSettings(certificates: Certificates): Settings {
  return {
    'ssl.keystore.type': 'PEM',
    'ssl.keystore.key': oneLine(certificates.keyPem),
    'ssl.keystore.certificate.chain': oneLine(certificates.certificatePem),
    ...trustSettings(certificates),
  };
}

/** A value of `sasl.jaas.config` that logs in as `user`. With `accepted`, a PLAIN listener also accepts those users. */
export function jaasOf(
  mechanism: PasswordMechanism,
  user: string,
  { password = passwordOf(user), accepted = [] }: { password?: string; accepted?: readonly string[] } = {},
): string {
  const module = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule';
  const users = accepted.map((name) => ` user_${name}="${passwordOf(name)}"`).join('');
  return `org.apache.kafka.common.security.${module} required username="${user}" password="${password}"${users};`;
}

/** Enables PLAIN for `USERS` and both SCRAM mechanisms on these listeners. The nodes log in to each other with PLAIN. */
export function saslSettings(listenerNames: readonly string[], nodeUser = 'node'): Settings {
  const mechanisms = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
  const modules = listenerNames.flatMap((listener) =>
    mechanisms.map((mechanism) => [
      `listener.name.${listener}.${mechanism}.sasl.jaas.config`.toLowerCase(),
      jaasOf(mechanism, nodeUser, { accepted: mechanism === 'PLAIN' ? USERS : [] }),
    ]),
  );
  return {
    'sasl.enabled.mechanisms': mechanisms.join(','),
    'sasl.mechanism.inter.broker.protocol': 'PLAIN',
    'sasl.mechanism.controller.protocol': 'PLAIN',
    ...Object.fromEntries(modules),
  };
}

/** SASL_SSL and ACLs for a node of brokers.ts or broker-cluster.ts, whose listeners keep the names PLAINTEXT and CONTROLLER. */
export async function securedNodeSettings(controllerListenerName = 'CONTROLLER'): Promise<Settings> {
  return {
    'listener.security.protocol.map': `PLAINTEXT:SASL_SSL,${controllerListenerName}:SASL_SSL`,
    'inter.broker.listener.name': 'PLAINTEXT',
    ...tlsSettings(await sharedCertificates()),
    ...saslSettings(['PLAINTEXT', controllerListenerName]),
    ...ACL_SETTINGS,
  };
}

/** The properties of a Java client or tool that connects over SASL_SSL. */
export async function javaSecurity(user: string, mechanism: PasswordMechanism = 'PLAIN'): Promise<Settings> {
  return {
    'security.protocol': 'SASL_SSL',
    'sasl.mechanism': mechanism,
    'sasl.jaas.config': jaasOf(mechanism, user),
    ...trustSettings(await sharedCertificates()),
  };
}

/** The options of a kafkajs client that connects over SASL_SSL. */
export async function kafkajsSecurity(user: string, mechanism: PasswordMechanism = 'PLAIN') {
  // The cast picks one member of kafkajs's union; all three take the same fields.
  const name = mechanism.toLowerCase() as 'plain';
  const { caPem } = await sharedCertificates();
  // Node warns if the server name is an IP address, which kafkajs would otherwise send.
  const ssl = { ca: [caPem], servername: 'localhost' };
  return { ssl, sasl: { mechanism: name, username: user, password: passwordOf(user) } };
}

/** The text of a properties file. */
export function propertiesText(settings: Readonly<Settings>): string {
  return Object.entries(settings)
    .map(([key, value]) => `${key}=${value}\n`)
    .join('');
}

function oneLine(pem: string): string {
  return pem.trim().replaceAll('\n', ' ');
}
