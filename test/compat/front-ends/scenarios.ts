/** What each start option does. A scenario runs through every front end that can express it. */
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { expect, vi } from 'vitest';
import type { RemoteBroker } from '../../../src/index.ts';
import type { OptionName } from '../../../src/local/start/option-table.ts';
import { hasIpv6 } from '../../support/ipv6.ts';
import { freePortRow } from '../../support/processes.ts';
import type { FrontEndName, Options, Started } from './drivers.ts';

interface Context {
  readonly frontEnd: FrontEndName;
  readonly started: Started;
  readonly folder: string;
  /** The options that were given directly. */
  readonly given: Options;
}

export interface Scenario {
  /** These are given directly, except on the command line if they have no flag. Paths are relative to `FILES`. */
  readonly options: Options;
  /** Adds two starts: one with all options in the project file, and one with only these beside it. */
  readonly split?: readonly OptionName[];
  /** This is always in the project file. */
  readonly file?: Options;
  readonly env?: NodeJS.ProcessEnv;
  readonly only?: readonly FrontEndName[];
  /** Returns the reason if the start must fail. */
  refusal?(context: Pick<Context, 'frontEnd' | 'given'>): RegExp | false;
  verify?(kafka: RemoteBroker, context: Context): Promise<void>;
}

const avro = (type: string): string => JSON.stringify({ type: 'record', name: 'R', fields: [{ name: 'n', type }] });
const RULE = { principal: 'bob', operation: 'READ', topic: 'orders' };

/** The folder of each start has these files, and a snapshot.json with the topic `copied`. */
export const FILES = {
  'int.avsc': avro('int'),
  'schemas/in-folder-value.avsc': avro('int'),
  'first/a.avsc': avro('Shared'),
  'second/b.avsc': avro('int'),
  'second/broken.avsc': '{',
  'library/shared.avsc': JSON.stringify({ type: 'fixed', name: 'Shared', size: 1 }),
  'library/unused.avsc': avro('long'),
  'export.json': JSON.stringify({
    ottlaSchemaExport: 1,
    versions: [{ subject: 'exported-value', version: 1, id: 70, schema: avro('long') }],
    configs: [],
    modes: [],
  }),
  'seed.jsonl': '{"key":"a","value":{"n":1}}\n',
  'acls.json': JSON.stringify([RULE]),
};

export const ALICE = { username: 'alice', password: 'alice-secret' };
const STANDALONE: FrontEndName[] = ['start', 'start --brokers', 'image'];
const TEMPORARY: FrontEndName[] = ['run', 'check'];
/** The second broker of a cluster takes the port after each of these. */
const port = await freePortRow(6);
const [registryPort, metricsPort] = [port + 2, port + 4];
/** The seed's value in Avro, after a schema id. */
const ENCODED = /^00.{8}02$/;
const logger = { info: vi.fn() };
const seeded = (name: string, fields = {}) => ({ name, seed: 'seed.jsonl', ...fields });
const INT_AND_FLOAT = { int: { schema: avro('int') }, float: { schema: avro('float') } };

async function verifyNoShortcuts(kafka: RemoteBroker): Promise<void> {
  expect(await setting(kafka, 'group.initial.rebalance.delay.ms')).toBe('3000');
  expect(await setting(kafka, 'group.streams.initial.rebalance.delay.ms')).toBe('7');
  expect(await setting(kafka, 'ottla.fetch.max.wait.ms')).toBeFalsy();
  expect(await setting(kafka, 'ottla.fast.rejoin.enable')).toBeFalsy();
  const configs = { 'remote.storage.enable': true };
  await expect(kafka.createTopic('tiered', { configs })).rejects.toMatchObject({ kafkaError: 'INVALID_CONFIG' });
}

export const SCENARIOS: Record<string, Scenario> = {
  'topics, settings and schemas': {
    options: {
      topics: [{ name: 'orders', partitions: 3 }],
      config: { 'num.partitions': 2 },
      releaseVersion: '4.1',
      from: 'snapshot.json',
      schemas: { 'listed-value': { schema: avro('int') } },
      schemaDir: 'schemas',
      schemaExport: 'export.json',
    },
    split: ['topics', 'schemaDir', 'releaseVersion'],
    file: { topics: ['listed', 'in-folder', 'exported'].map((name) => seeded(name)) },
    async verify(kafka, { frontEnd }) {
      expect(await kafka.records('copied')).toHaveLength(1);
      for (const topic of ['listed', 'in-folder']) expect(await hexOf(kafka, topic)).toMatch(ENCODED);
      expect(await hexOf(kafka, 'exported')).toBe('000000004602');
      // A topic has only partition 0 by default.
      await kafka.produce('orders', [{ value: 'a', partition: 2 }]);
      await kafka.produce('listed', [{ value: 'a', partition: 1 }]);
      expect(await metadataLevel(kafka)).toBe(27);
      const hasShortWaits = [...TEMPORARY, 'fixture'].includes(frontEnd);
      expect((await setting(kafka, 'ottla.fetch.max.wait.ms')) === '500').toBe(hasShortWaits);
      const rejoinsFast = hasShortWaits || STANDALONE.includes(frontEnd);
      expect((await setting(kafka, 'ottla.fast.rejoin.enable')) === 'true').toBe(rejoinsFast);
    },
  },
  'no shortcuts': {
    options: { shortcuts: false, config: { 'group.streams.initial.rebalance.delay.ms': 7 } },
    split: ['config'],
    env: { OTTLA_SHORTCUTS: 'true' },
    verify: verifyNoShortcuts,
  },
  'no shortcuts in a whole test run': {
    options: { config: { 'group.streams.initial.rebalance.delay.ms': 7 } },
    env: { OTTLA_SHORTCUTS: 'false' },
    verify: verifyNoShortcuts,
  },
  'minimal shortcuts in a whole test run': {
    options: { config: { 'group.streams.initial.rebalance.delay.ms': 7 } },
    env: { OTTLA_SHORTCUTS: 'minimal' },
    async verify(kafka, { frontEnd, started }) {
      await verifyNoShortcuts(kafka);
      if (STANDALONE.includes(frontEnd)) expect(started.output!()).toContain('Shortcuts are off (minimal)');
      expect(await setting(kafka, 'ottla.instant.visibility.enable')).toBe('true');
    },
  },
  'several schema folders': {
    options: { schemaDirs: ['first', 'second'], schemaImportDirs: ['library'], schemaExcludes: ['broken.*'] },
    split: ['schemaExcludes'],
    async verify(kafka) {
      expect((await kafka.schemas()).map(({ subject }) => subject)).toEqual(['a.avsc', 'b.avsc', 'shared.avsc']);
    },
  },
  security: {
    options: { tls: true, users: [ALICE], acl: true, acls: [RULE], kerberos: true, awsIam: true, oidc: true },
    split: ['acl', 'kerberos', 'awsIam', 'oidc'],
    async verify(kafka) {
      expect(kafka.schemaRegistryUrl).toMatch(/^https:/);
      expect(await kafka.checkAcl(RULE)).toMatchObject({ allowed: true });
      expect(await kafka.checkAcl({ ...RULE, topic: 'other' })).toMatchObject({ allowed: false });
      expect(await kafka.kdc()).toMatchObject({ running: true });
      expect(await kafka.logins()).toMatchObject({ tokenEndpoint: 'running' });
      expect(await setting(kafka, 'sasl.enabled.mechanisms')).toContain('AWS_MSK_IAM');
    },
  },
  'addresses and storage': {
    options: { host: '127.0.0.2', port, registryPort, metricsPort, dataDir: 'stored', emulate: '3.9' },
    split: ['host', 'port', 'registryPort', 'metricsPort'],
    refusal: ({ frontEnd, given }) => TEMPORARY.includes(frontEnd) && 'dataDir' in given && /is temporary/,
    async verify(kafka, { frontEnd, given, folder }) {
      const applies = (name: OptionName): boolean =>
        name in given || !(TEMPORARY.includes(frontEnd) || (frontEnd === 'fixture' && name !== 'host'));
      expect(kafka.bootstrapServers.startsWith('127.0.0.2:')).toBe(applies('host'));
      expect(kafka.bootstrapServers.includes(`:${port}`)).toBe(applies('port'));
      expect(await serves(`127.0.0.2:${registryPort}/subjects`)).toBe(applies('registryPort'));
      const metrics = await Promise.all([1, 2].map((last) => serves(`127.0.0.${last}:${metricsPort}/healthz`)));
      expect(metrics.includes(true)).toBe(applies('metricsPort'));
      expect(existsSync(join(folder, 'stored'))).toBe(applies('dataDir'));
      expect(await kafka.describeCluster()).toMatchObject({ emulatedRelease: '3.9' });
    },
  },
  'no host': {
    options: { port, registryPort },
    // The image's driver gives a host, because the default there is the wildcard address.
    only: ['start', 'start --brokers', 'run', 'check', '--managed', '--options', 'Broker.start', 'fixture'],
    async verify() {
      for (const each of [port, registryPort]) expect(await serves(`[::1]:${each}/subjects`)).toBe(hasIpv6);
    },
  },
  'one broker without a registry': {
    options: { brokers: 1, ephemeral: true, schemaRegistry: false },
    split: ['brokers'],
    async verify(kafka, { frontEnd }) {
      expect(await kafka.describeCluster()).toMatchObject({ ephemeral: true });
      expect(await serves(`${kafka.bootstrapServers}/subjects`)).toBe(false);
      if (STANDALONE.includes(frontEnd)) await expect(kafka.restart(1)).rejects.toThrow('has no supervisor');
      else expect((await kafka.describeCluster()).brokers).toMatchObject([{ localState: 'running' }]);
    },
  },
  'a cluster that is numbered from 0': {
    options: { brokers: 2, config: { 'node.id': 0 } },
    split: ['config'],
    refusal: ({ frontEnd }) => STANDALONE.includes(frontEnd) && /only if it is ephemeral and runs in one process/,
    async verify(kafka) {
      expect((await kafka.describeCluster()).brokers).toMatchObject([{ nodeId: 0 }, { nodeId: 1 }]);
    },
  },
  "metrics for the file's cluster": {
    options: { metricsPort },
    file: { brokers: 2 },
    refusal: ({ frontEnd }) => !STANDALONE.includes(frontEnd) && /needs a process for each broker|share a process/,
    verify: async () => expect(await serves(`127.0.0.1:${metricsPort + 1}/healthz`)).toBe(true),
  },
  'options over the file, over variables and defaults': {
    options: {
      project: 'named.yaml',
      registryPort,
      ephemeral: true,
      emulate: '4.0',
      topics: [{ name: 'plain', partitions: 2, configs: { 'ottla.value.schema': 'float' } }],
    },
    file: {
      schemaRegistry: false,
      dataDir: 'stored',
      config: { 'ottla.emulate.release': '3.9', 'ottla.fetch.max.wait.ms': 70, 'num.partitions': 4 },
      schemas: INT_AND_FLOAT,
      topics: [seeded('plain', { valueSchema: 'int', schemaIdIn: 'none' })],
    },
    env: { KAFKA_NUM_PARTITIONS: '5', KAFKA_BROKER_RACK: 'r', KAFKA_OTTLA_SCHEMA_REGISTRY_ENABLE: 'false' },
    async verify(kafka, { frontEnd }) {
      expect(await serves(`127.0.0.1:${registryPort}/subjects`)).toBe(true);
      expect(await kafka.describeCluster()).toMatchObject({ ephemeral: true, emulatedRelease: '4.0' });
      expect(await setting(kafka, 'ottla.fetch.max.wait.ms')).toBe('70');
      expect(await setting(kafka, 'num.partitions')).toBe('4');
      expect(await setting(kafka, 'broker.rack')).toBe(STANDALONE.includes(frontEnd) ? 'r' : null);
      expect(await hexOf(kafka, 'plain')).toBe('0000803f');
    },
  },
  "a topic's schema over the file's setting": {
    options: { topics: [{ name: 'plain', valueSchema: 'float' }] },
    file: { schemas: INT_AND_FLOAT, topics: [seeded('plain', { configs: { 'ottla.value.schema': 'int' } })] },
    only: ['--options', 'Broker.start', 'fixture'],
    async verify(kafka) {
      expect(await hexOf(kafka, 'plain')).toBe('0000803f');
      expect(await kafka.records('plain', { decode: true })).toMatchObject([{ decodedValue: { n: 1 } }]);
    },
  },
  'flags that complete the file': {
    options: {
      seeds: ['named=seed.jsonl', 'plain=seed.jsonl'],
      schemaFiles: ['orders-value=int.avsc'],
      partitioner: 'librdkafka',
      aclFiles: ['acls.json'],
      http: true,
      logLevel: 'info',
    },
    file: {
      users: [ALICE],
      acl: true,
      config: { 'ottla.http.enable': false, 'ottla.log.level': 'error' },
      schemas: { int: 'int.avsc', 'plain-key': { schema: '"string"' } },
      topics: [
        seeded('orders'),
        { name: 'named', partitions: 4, valueSchema: 'int' },
        { name: 'plain', valueSchema: 'int', schemaIdIn: 'none' },
      ],
    },
    async verify(kafka, { started }) {
      for (const topic of ['orders', 'named']) expect(await hexOf(kafka, topic)).toMatch(ENCODED);
      // Java's partitioner chooses partition 0.
      expect(await kafka.records('named')).toMatchObject([{ partition: 3 }]);
      // The mapping covers only the value, so the subject encodes the key.
      const plain = await kafka.records('plain');
      expect(plain).toMatchObject([{ value: Buffer.of(2) }]);
      expect(plain[0].key.toString('hex')).toMatch(/^00\w{8}0261$/);
      expect(await kafka.checkAcl(RULE)).toMatchObject({ allowed: true });
      expect(started.output!()).toContain('the schema is registered');
    },
  },
  'an advertised address': {
    options: { port, advertise: `127.0.0.1:${port}` },
    file: { config: { 'advertised.listeners': `PLAINTEXT://localhost:${port}` } },
    refusal: ({ frontEnd }) => frontEnd === 'start --brokers' && /each broker needs a different value/,
    verify: async (kafka) => expect(await setting(kafka, 'advertised.listeners')).toContain(`127.0.0.1:${port}`),
  },
  'a flag in the file': {
    options: {},
    file: { advertise: `localhost:${port}` },
    refusal: () => /line \d+: 'advertise' exists only as the flag --advertise/,
  },
  chaos: {
    options: { chaos: 7 },
    refusal: ({ frontEnd }) => frontEnd === 'check' && /injects its own faults/,
    verify: async (kafka) => expect(await kafka.chaosStatus()).toMatchObject({ run: { seed: 7 } }),
  },
  'an unformatted directory': {
    options: { format: false },
    file: { dataDir: 'stored' },
    refusal: ({ frontEnd }) =>
      TEMPORARY.includes(frontEnd) ? /is temporary/ : /not formatted|No readable meta|formats the directories/,
  },
  functions: {
    options: {
      logger,
      authorizer: ({ resourceName }) => resourceName !== 'denied',
      policies: { createTopic: () => expect.fail('against the policy') },
    },
    file: { users: [ALICE] },
    async verify(kafka) {
      await expect(kafka.createTopic('orders')).rejects.toThrow('against the policy');
      await expect(kafka.records('denied')).rejects.toMatchObject({ kafkaError: 'TOPIC_AUTHORIZATION_FAILED' });
      expect(JSON.stringify(logger.info.mock.calls)).toContain(kafka.bootstrapServers);
    },
  },
};

async function hexOf(kafka: RemoteBroker, topic: string): Promise<string> {
  return (await kafka.records(topic)).map(({ value }) => value!.toString('hex')).join();
}

async function setting(kafka: RemoteBroker, name: string): Promise<string | null | undefined> {
  return (await kafka.brokerConfigs(1)).find((entry) => entry.name === name)?.value;
}

async function serves(address: string): Promise<boolean> {
  const response = await fetch(`http://${address}`, { headers: { connection: 'close' } }).catch(() => null);
  return response?.ok === true;
}

/** Sends ApiVersions version 3, whose response ends with the finalized features. */
async function metadataLevel({ schemaRegistryUrl }: RemoteBroker): Promise<number> {
  const socket = connect(Number(new URL(schemaRegistryUrl).port), '127.0.0.1');
  socket.write(Buffer.from('000000100012000300000001ffff000261023100', 'hex'));
  const [response] = await once(socket, 'data');
  socket.destroy();
  return response.readInt16BE(response.lastIndexOf('metadata.version') + 'metadata.version'.length);
}
