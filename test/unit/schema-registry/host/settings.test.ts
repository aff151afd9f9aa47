import { describe, expect, it } from 'vitest';
import { loadNodeConfig } from '../../../../src/config/node-config.ts';
import { planOfFlags } from '../../../support/start-plan.ts';

const ON = { 'ottla.schema.registry.enable': 'true' };
const COMPOSE = {
  SCHEMA_REGISTRY_HOST_NAME: 'schema-registry',
  SCHEMA_REGISTRY_LISTENERS: 'http://0.0.0.0:8081',
  SCHEMA_REGISTRY_KAFKASTORE_TOPIC: 'schemas',
  SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL: 'full_transitive',
  SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS: 'kafka:9092',
};

const load = (environment: Record<string, string>, overrides: Record<string, string> = {}) =>
  loadNodeConfig({ environment, overrides: new Map(Object.entries(overrides)) });

describe('the SCHEMA_REGISTRY_* variables', () => {
  it.each([{}, { 'ottla.http.enable': 'true' }, { 'ottla.schema.registry.enable': 'false' }])(
    'have no effect with %o',
    (overrides) => {
      expect(load({ ...COMPOSE, SCHEMA_REGISTRY_AUTHENTICATION_METHOD: 'BASIC' }, overrides)).toMatchObject({
        registry: { port: null, topic: '_schemas', compatibility: 'BACKWARD' },
        registryListener: null,
        registryHostNames: [],
      });
    },
  );

  it('apply once the registry is switched on, but do not expose a broker on loopback', () => {
    expect(load({ ...COMPOSE, KAFKA_OTTLA_SCHEMA_REGISTRY_ENABLE: 'true' })).toMatchObject({
      registry: { port: 8081, topic: 'schemas', compatibility: 'FULL_TRANSITIVE' },
      registryListener: { port: 8081, bindAddresses: ['127.0.0.1', '::1'] },
      registryHostNames: expect.arrayContaining(['schema-registry']),
    });
    expect(load(COMPOSE, { ...ON, listeners: 'PLAINTEXT://kafka:9092' }).registryListener?.bindAddresses).toEqual([]);
  });

  it("yield to Ottla's own settings", () => {
    const { registry } = load(COMPOSE, { 'ottla.schema.registry.port': '0', 'ottla.schema.registry.topic': 'own' });
    expect(registry).toMatchObject({ port: 0, topic: 'own', compatibility: 'FULL_TRANSITIVE' });
  });

  it.each([
    ['SCHEMA_REGISTRY_LISTENERS', '8081', 'must be a URL'],
    ['SCHEMA_REGISTRY_LISTENERS', 'http://0.0.0.0:80810', ''],
    ['SCHEMA_REGISTRY_LISTENERS', 'https://0.0.0.0:8081', 'asks for https'],
    ['SCHEMA_REGISTRY_AUTHENTICATION_METHOD', 'BASIC', 'asks for a login'],
    ['SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL', 'sideways', 'Use one of NONE'],
    ['SCHEMA_REGISTRY_KAFKASTORE_TOPIC', '__consumer_offsets', 'not internal'],
  ])('stop the start if %s is %s', (variable, value, message) => {
    expect(() => load({ [variable]: value }, ON)).toThrow(new RegExp(`${variable}.*${message}`));
  });
});

describe("the registry's flags", () => {
  it.each([
    [[], {}],
    [['--registry'], ON],
    [['--no-registry'], { 'ottla.schema.registry.enable': 'false' }],
    [['--registry-port', '0'], { 'ottla.schema.registry.port': '0', 'ottla.schema.registry.enable': 'true' }],
  ])('%j set %o', async (args, settings) => {
    expect(await planOfFlags(args)).toMatchObject({ settings: new Map(Object.entries(settings)) });
  });
});

it("accepts the host of SCHEMA_REGISTRY_LISTENERS when a setting gives the port, as in a cluster's member", () => {
  const environment = { SCHEMA_REGISTRY_LISTENERS: 'http://registry:8081' };
  expect(load(environment, { 'ottla.schema.registry.port': '8082' }).registryHostNames).toEqual(['registry']);
});
