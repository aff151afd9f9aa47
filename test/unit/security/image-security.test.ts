// The TLS and SASL variables of container images become Kafka's settings. real-configurations.test.ts starts brokers with them.
import { describe, expect, test } from 'vitest';
import { composeSettings } from '../../../src/config/sources/compose-settings.ts';
import { providerAccess } from '../../../src/io/regular-file.ts';
import { parseJaas } from '../../../src/security/sasl/jaas.ts';

type Texts = Record<string, string>;

function settingsOf(environment: Texts, files: Record<string, string | Buffer> = {}): Texts {
  const readFile = (path: string): Buffer => {
    if (files[path] === undefined) throw Object.assign(new Error(path), { code: 'ENOENT' });
    return Buffer.from(files[path]);
  };
  const { settings, findings } = composeSettings({ environment, providerAccess: { ...providerAccess, readFile } });
  findings.throwProblems(() => []);
  return Object.fromEntries(settings);
}

describe('apache/kafka and Confluent', () => {
  const environment = {
    KAFKA_ADVERTISED_LISTENERS: 'SSL://localhost:9093',
    KAFKA_SSL_KEYSTORE_FILENAME: 'k.jks',
    KAFKA_SSL_KEYSTORE_CREDENTIALS: 'store',
    KAFKA_SSL_KEY_CREDENTIALS: 'key',
  };
  const files = {
    '/etc/kafka/secrets/k.jks': '',
    '/etc/kafka/secrets/store': 'one\n\n',
    '/etc/kafka/secrets/key': 'two',
  };

  test('name files in the secrets folder, which win over a location', () => {
    expect(settingsOf({ ...environment, KAFKA_SSL_KEYSTORE_LOCATION: '/other' }, files)).toMatchObject({
      'ssl.keystore.location': '/etc/kafka/secrets/k.jks',
      'ssl.keystore.password': 'one',
      'ssl.key.password': 'two',
    });
  });

  test('read a password file as Windows saves it', () => {
    const saved = {
      '/etc/kafka/secrets/store': '\ufeffone\r\n',
      '/etc/kafka/secrets/key': Buffer.from('\ufefftwo\r\n', 'utf16le'),
    };
    expect(settingsOf(environment, { ...files, ...saved })).toMatchObject({
      'ssl.keystore.password': 'one',
      'ssl.key.password': 'two',
    });
  });

  test('a missing file is reported with its variable and the fix', () => {
    expect(() => settingsOf(environment)).toThrow(/KAFKA_SSL_KEY_CREDENTIALS names the file .*OTTLA_SECRETS_DIR/);
  });
});

test.each(['=/etc/jaas.conf', '==/etc/jaas.conf', '=file:///etc/jaas.conf', '="/etc/jaas.conf"'])(
  'KAFKA_OPTS names the JAAS file with %s',
  (value) => {
    const KAFKA_OPTS = `-Xmx1g -Djava.security.auth.login.config${value} -Dother=1`;
    const settings = settingsOf({ KAFKA_LISTENERS: 'SASL_PLAINTEXT://:9092', KAFKA_OPTS });
    expect(settings['ottla.sasl.jaas.file']).toBe('/etc/jaas.conf');
  },
);

test('KAFKA_OPTS names krb5.conf and the realm, and the last option wins', () => {
  const KAFKA_OPTS = '-Djava.security.krb5.conf=/a -Djava.security.krb5.realm=A.TEST -Djava.security.krb5.conf="/b"';
  expect(settingsOf({ KAFKA_LISTENERS: 'SASL_PLAINTEXT://:9092', KAFKA_OPTS })).toMatchObject({
    'ottla.sasl.kerberos.config.file': '/b',
    'ottla.sasl.kerberos.realm': 'A.TEST',
  });
});

describe('Bitnami', () => {
  const tls = { KAFKA_CFG_LISTENERS: 'SSL://:9092' };
  const certs = (folder: string, ...names: string[]): Texts =>
    Object.fromEntries(names.map((name) => [`${folder}/certs/kafka.${name}`, name]));

  test('finds JKS stores in the certificate folder, and requires client certificates by default', () => {
    const files = certs('/opt/bitnami/kafka/config', 'keystore.jks', 'truststore.jks');
    const environment = { ...tls, KAFKA_CERTIFICATE_PASSWORD_FILE: '/run/password' };
    expect(settingsOf(environment, { ...files, '/run/password': 'secret\n' })).toMatchObject({
      'ssl.client.auth': 'required',
      'ssl.keystore.location': '/opt/bitnami/kafka/config/certs/kafka.keystore.jks',
      'ssl.truststore.location': '/opt/bitnami/kafka/config/certs/kafka.truststore.jks',
      'ssl.key.password': 'secret',
      'ssl.keystore.password': 'secret',
      'ssl.truststore.password': 'secret',
    });
    expect(() => settingsOf(tls)).toThrow(/needs kafka\.keystore\.jks in \/bitnami\/kafka\/config\/certs/);
  });

  test('reads PEM files, and lets a setting win over a variable', () => {
    const environment = {
      ...tls,
      KAFKA_TLS_TYPE: 'pem',
      KAFKA_TLS_CLIENT_AUTH: 'none',
      KAFKA_CFG_SSL_CLIENT_AUTH: 'requested',
      KAFKA_TLS_SSL_CLIENT_AUTH: 'required',
    };
    const files = certs('/bitnami/kafka/config', 'keystore.pem', 'keystore.key', 'truststore.pem');
    expect(settingsOf(environment, files)).toMatchObject({
      'ssl.client.auth': 'requested',
      'listener.name.ssl.ssl.client.auth': 'required',
      'ssl.keystore.type': 'PEM',
      'ssl.keystore.key': 'keystore.key',
      'ssl.keystore.certificate.chain': 'keystore.pem',
      'ssl.truststore.location': '/bitnami/kafka/config/certs/kafka.truststore.pem',
    });
  });

  const sasl = {
    KAFKA_CFG_LISTENERS: 'SASL_PLAINTEXT://:9092,INTERNAL://:9094,CONTROLLER://:9093',
    KAFKA_CFG_LISTENER_SECURITY_PROTOCOL_MAP:
      'SASL_PLAINTEXT:SASL_PLAINTEXT,INTERNAL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
    KAFKA_CFG_INTER_BROKER_LISTENER_NAME: 'INTERNAL',
    KAFKA_CFG_SASL_MECHANISM_CONTROLLER_PROTOCOL: 'PLAIN',
    KAFKA_CLIENT_USERS: 'alice,bob',
    KAFKA_CLIENT_PASSWORDS: 'a"1;b2',
    KAFKA_INTER_BROKER_USER: 'broker',
    KAFKA_INTER_BROKER_PASSWORD: 'i',
    KAFKA_CONTROLLER_PASSWORD: 'c',
    ALLOW_PLAINTEXT_LISTENER: 'no',
  };

  test('gives each listener the users of its role', () => {
    const own = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_carol="3";';
    const settings = settingsOf({ ...sasl, KAFKA_CFG_LISTENER_NAME_SASL_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG: own });
    const optionsOf = (prefix: string): Texts =>
      Object.fromEntries(parseJaas(settings[`listener.name.${prefix}.sasl.jaas.config`]!, '').options);
    const clients = { user_alice: 'a"1', user_bob: 'b2' };
    expect(optionsOf('sasl_plaintext.plain')).toEqual({ user_carol: '3' });
    expect(optionsOf('sasl_plaintext.scram-sha-512')).toEqual(clients);
    expect(optionsOf('internal.plain')).toEqual({ ...clients, username: 'broker', password: 'i', user_broker: 'i' });
    expect(optionsOf('controller.plain')).toEqual({
      username: 'controller_user',
      password: 'c',
      user_controller_user: 'c',
    });
    expect(settings['listener.name.controller.sasl.enabled.mechanisms']).toBe('PLAIN');
  });

  test("finds the mounted JAAS file when KAFKA_OPTS names the image's copy of it", () => {
    const KAFKA_OPTS = '-Djava.security.auth.login.config=/opt/bitnami/kafka/config/kafka_jaas.conf';
    const mounted = '/bitnami/kafka/config/kafka_jaas.conf';
    expect(settingsOf({ ...sasl, KAFKA_OPTS }, { [mounted]: '' })['ottla.sasl.jaas.file']).toBe(mounted);
  });

  test('needs no inter-broker password for a single listener', () => {
    const environment = { KAFKA_CFG_LISTENERS: 'SASL_PLAINTEXT://:9092', KAFKA_CLIENT_PASSWORDS: 'a' };
    expect(settingsOf(environment)['listener.name.sasl_plaintext.plain.sasl.jaas.config']).toContain('"user_user"="a"');
  });

  test.each([
    [{ KAFKA_CLIENT_PASSWORDS: 'one' }, /KAFKA_CLIENT_USERS has 2 entries, but KAFKA_CLIENT_PASSWORDS has 1/],
    [{ KAFKA_CONTROLLER_PASSWORD: '' }, /^Listener CONTROLLER uses SASL, but KAFKA_CONTROLLER_PASSWORD is not set/],
  ])('refuses %j', (change, message) => {
    expect(() => settingsOf({ ...sasl, ...change })).toThrow(message);
  });
});
