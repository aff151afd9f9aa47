// What Compose files for other images contain: a listener's name with one underscore, no protocol map, and Redpanda's flags.
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { equivalentService } from '../../../image/launcher/redpanda-service.ts';
import { formatListener } from '../../../src/config/listeners.ts';
import { loadNodeConfig } from '../../../src/config/node-config.ts';
import { providerAccess } from '../../../src/io/regular-file.ts';

type Texts = Record<string, string>;

function load(environment: Texts, file: string | null = null) {
  const config = loadNodeConfig({ environment, file, providerAccess });
  return { config, settings: config.settings, notes: config.notes.map(({ message }) => message).join('\n') };
}

describe("a listener's name with a single underscore", () => {
  const on = (name: string, protocol = name): Texts => ({
    KAFKA_LISTENERS: `${name}://localhost:9092`,
    KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: `${name}:${protocol}`,
  });
  const jaas = (user: string) => `org.apache.kafka.common.security.plain.PlainLoginModule required user_${user}="x";`;
  const JAAS = 'KAFKA_LISTENER_NAME_SASL_SSL_PLAIN_SASL_JAAS_CONFIG';
  const JAAS_SETTING = 'listener.name.sasl_ssl.plain.sasl.jaas.config';

  test.each([
    ['SASL_PLAINTEXT', 'SASL_PLAINTEXT'],
    ['SASL_SSL', 'SASL_SSL'],
    ['MY_SASL_HOST', 'SASL_PLAINTEXT'],
  ])('applies to %s, with a warning', (name, protocol) => {
    const variable = `KAFKA_LISTENER_NAME_${name}_PLAIN_SASL_JAAS_CONFIG`;
    const { settings, notes } = load({ ...on(name, protocol), [variable]: jaas('a') });
    expect(settings.get(`listener.name.${name.toLowerCase()}.plain.sasl.jaas.config`)).toBe(jaas('a'));
    expect(notes).toBe(
      `${variable} applies to listener ${name}, but Apache Kafka ignores this spelling; write KAFKA_LISTENER_NAME_${name.replaceAll('_', '__')}_PLAIN_SASL_JAAS_CONFIG`,
    );
  });

  test("loses against Kafka's spelling, in a variable or in a file", () => {
    const environment = { ...on('SASL_SSL'), [JAAS]: jaas('a') };
    const inVariable = load({ ...environment, [JAAS.replace('SASL_SSL', 'SASL__SSL')]: jaas('b') });
    for (const { settings, notes } of [inVariable, load(environment, `${JAAS_SETTING}=${jaas('b')}`)]) {
      expect(settings.get(JAAS_SETTING)).toBe(jaas('b'));
      expect(notes).toMatch(new RegExp(`${JAAS} .* is ignored`));
    }
  });

  const withBoth = (key: string, { wide, own }: Texts) =>
    load({ ...on('SSL_HOST', 'SASL_SSL'), [`KAFKA_${key}`]: wide!, [`KAFKA_LISTENER_NAME_SSL_HOST_${key}`]: own! });

  test.each([
    ['SSL_CLIENT_AUTH', 'none', 'required', 'required'],
    ['SSL_CLIENT_AUTH', 'required', 'requested', undefined],
    ['SASL_ENABLED_MECHANISMS', 'PLAIN,SCRAM-SHA-512', 'SCRAM-SHA-512', 'SCRAM-SHA-512'],
    ['SASL_ENABLED_MECHANISMS', 'SCRAM-SHA-512', 'PLAIN,SCRAM-SHA-512', undefined],
  ])('never weakens %s=%s with %s', (key, wide, own, applied) => {
    const { settings, notes } = withBoth(key, { wide, own });
    expect(settings.get(`listener.name.ssl_host.${key.toLowerCase().replaceAll('_', '.')}`)).toBe(applied);
    expect(notes).toContain(applied === undefined ? 'is ignored, as by Apache Kafka' : 'applies to listener SSL_HOST');
  });

  test.each([
    ['SASL_ENABLED_MECHANISMS', 'SCRAM-SHA-512', 'PLAIN'],
    ['SSL_TRUSTSTORE_LOCATION', '/ours.jks', '/theirs.jks'],
  ])('is refused if it contradicts %s', (key, wide, own) => {
    expect(() => withBoth(key, { wide, own })).toThrow(`did you mean KAFKA_LISTENER_NAME_SSL__HOST_${key}?`);
  });

  test.each([
    ['KAFKA_LISTENER_NAME_INTERNAL_SSL_ENDPOINT_IDENTIFICATION_ALGORITHM', /INTERNAL__SSL_SSL_ENDPOINT_\w+\?$/],
    ['KAFKA_LISTENER_NAME_INTERNAL_SSL_VENDOR_MODE', /is ignored$/],
    ['KAFKA_LISTENER_NAME_INTERNAL_A_B_SSL_MODE', /is ignored$/],
  ])('only warns of %s, whose correction is no setting', (variable, warning) => {
    expect(load({ ...on('INTERNAL_SSL', 'SSL'), [variable]: 'x' }).notes.split('\n')).toContainEqual(
      expect.stringMatching(warning),
    );
  });

  test('is still refused where ignoring it would leave the listener open', () => {
    const environment = { ...on('INTERNAL_SSL', 'SSL'), KAFKA_LISTENER_NAME_INTERNAL_SSL_CLIENT_AUTH: 'required' };
    expect(() => load(environment)).toThrow('did you mean KAFKA_LISTENER_NAME_INTERNAL__SSL_SSL_CLIENT_AUTH?');
  });

  test('does not take the setting of a listener with a shorter name', () => {
    const { settings } = load({
      KAFKA_LISTENERS: 'HOST://localhost:9092,HOST_SSL://localhost:9093',
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: 'HOST:SSL,HOST_SSL:SSL',
      KAFKA_LISTENER_NAME_HOST_SSL_CLIENT_AUTH: 'required',
      KAFKA_LISTENER_NAME_HOST_SSL_SSL_CLIENT_AUTH: 'requested',
    });
    expect(settings.get('listener.name.host.ssl.client.auth')).toBe('required');
    expect(settings.get('listener.name.host_ssl.ssl.client.auth')).toBe('requested');
  });
});

describe('PLAINTEXT_HOST without a protocol map', () => {
  const KAFKA_ADVERTISED_LISTENERS = 'PLAINTEXT://kafka:29092,PLAINTEXT_HOST://localhost:19092';
  const KAFKA_LISTENERS = 'PLAINTEXT://kafka:29092,CONTROLLER://kafka:29093,PLAINTEXT_HOST://0.0.0.0:9092';
  const kraft = { KAFKA_PROCESS_ROLES: 'broker,controller' };

  test.each<Texts>([
    { KAFKA_ADVERTISED_LISTENERS },
    { KAFKA_LISTENERS },
    { ...kraft, KAFKA_ADVERTISED_LISTENERS },
    { ...kraft, KAFKA_LISTENERS, KAFKA_BROKER_ID: '2', KAFKA_CONTROLLER_QUORUM_VOTERS: '2@kafka:29093' },
  ])('gets the defaults of confluent-local (%#)', (environment) => {
    const { config, settings } = load(environment);
    expect(config.listeners.map(({ name, port }) => `${name}:${port}`)).toContain('PLAINTEXT_HOST:9092');
    expect(settings.get('advertised.listeners')).toMatch(/PLAINTEXT_HOST:\/\/localhost:1?9092/);
    expect(settings.get('offsets.topic.replication.factor')).toBe('1');
  });

  test.each(['EXTERNAL', 'SSL'])('is refused beside the listener %s', (name) => {
    expect(() => load({ KAFKA_LISTENERS: `${KAFKA_LISTENERS},${name}://:9094` })).toThrow('has no security protocol');
  });

  test('is refused in a properties file, as by Kafka', () => {
    expect(() => load({ KAFKA_NODE_ID: '1' }, `listeners=${KAFKA_LISTENERS}`)).toThrow('has no security protocol');
  });
});

describe("the refusal of Redpanda's command line", () => {
  const serviceIn = (text: string) => parse(text.match(/^ {4}.*/gm)!.join('\n'));

  test('shows a service with the same addresses, and names what it leaves out', () => {
    const text = equivalentService([
      ...['redpanda', 'start', '--overprovisioned', '--smp 1', '--set', 'kafka_client.scram_password=secret'],
      '--kafka-addr internal://0.0.0.0:9092,external://0.0.0.0:19092',
      '--advertise-kafka-addr=internal://redpanda:9092,external://localhost:19092',
      ...['--schema-registry-addr', 'internal://0.0.0.0:8081,external://0.0.0.0:18081', '--pandaproxy-addr', ':8082'],
    ]);
    const { command, environment } = serviceIn(text);
    expect(command).toEqual(['--registry-port', '8081']);
    const { config, settings } = load(environment);
    expect(config.listeners.map(formatListener)).toEqual(['INTERNAL://0.0.0.0:9092', 'EXTERNAL://0.0.0.0:19092']);
    expect(settings.get('advertised.listeners')).toBe('INTERNAL://redpanda:9092,EXTERNAL://localhost:19092');
    expect(text).toContain('publish 8081 in place of 18081');
    expect(text).toContain('not translated: --set kafka_client.scram_password, --pandaproxy-addr.');
  });

  test('supplies the default address', () => {
    const { environment } = serviceIn(equivalentService(['/usr/bin/rpk', 'redpanda', 'start']));
    expect(load(environment).settings.get('advertised.listeners')).toBe('PLAINTEXT://localhost:9092');
  });

  test('shows no broker for a client command', () => {
    expect(equivalentService(['rpk', 'topic', 'create', 'orders'])).toContain('topics create orders');
  });
});
