// A program written against release 35aa0e6 that uses the exports, options and methods that this release added. It is
// compiled and run as an ES module and as CommonJS. Do not change it to make it pass.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { Kafka, logLevel } from 'kafkajs';
import type * as ottla from 'ottla';
import { Broker, connect } from 'ottla';

/** Compiles only while each type is exported and has these fields. */
export type Types = [
  Pick<ottla.BrokerOptions, 'project' | 'awsIam' | 'oidc' | 'schemaExport' | 'schemaDir'>,
  Pick<ottla.Cluster, 'oidcTokenUrl' | 'kafkajsConfig' | 'rdkafkaConfig' | 'platformaticConfig'>,
  Pick<ottla.ClientConfigOptions, 'user'>,
  Pick<ottla.KafkajsConfig, 'brokers' | 'ssl' | 'sasl'>,
  Pick<ottla.PlatformaticConfig, 'clientId' | 'bootstrapBrokers' | 'tls' | 'sasl'>,
  Pick<ottla.RdkafkaConfig, 'bootstrap.servers' | 'security.protocol' | 'ssl.ca.pem' | 'sasl.mechanism'>,
  Pick<ottla.LoginChange, 'sessionLifetimeMs' | 'tokenLifetimeMs' | 'refuseRenewals' | 'tokenEndpoint'>,
  Pick<ottla.LoginStatus, 'enabled' | 'renewals' | 'refusedRenewals' | 'expiredSessions' | 'earlierSessions'>,
  ottla.Partitioner,
  ottla.SchemaExample,
];

async function projectAndSchemas(): Promise<void> {
  mkdirSync('schemas');
  writeFileSync(
    'schemas/orders-value.avsc',
    '{"type":"record","name":"Order","fields":[{"name":"total","type":"int"}]}',
  );
  writeFileSync('ottla.yaml', 'topics: [orders:7]');
  const broker = await Broker.start({ port: 0, ephemeral: true, project: 'ottla.yaml', schemaDir: 'schemas' });
  process.env['OTTLA_BOOTSTRAP'] = broker.bootstrapServers;
  const kafka = await connect();
  assert.match(JSON.stringify(await kafka.schemaExample('orders-value')), /total/);

  await kafka.produce('orders', [{ key: 'a', value: 'b' }], { partitioner: 'librdkafka' });
  const crc32OfKey = 0xe8b7be43;
  assert.equal((await kafka.records('orders'))[0]?.partition, crc32OfKey % 7);

  await kafka.fault({ api: 'SchemaRegistry', error: '503' });
  await assert.rejects(kafka.verifyFaults());
  assert.equal((await fetch(`${broker.schemaRegistryUrl}/subjects`)).status, 503);
  await kafka.verifyFaults();
  await broker.stop();
}

async function logins(): Promise<void> {
  const users = ['alice', 'bob'].map((username) => ({ username, password: 'secret' }));
  const broker = await Broker.start({ port: 0, ephemeral: true, users, oidc: true, awsIam: true });
  const admin = new Kafka({ ...broker.kafkajsConfig(), logLevel: logLevel.NOTHING }).admin();
  await admin.connect();
  assert.equal((await admin.describeCluster()).brokers.length, 1);
  await admin.disconnect();
  assert.equal(broker.rdkafkaConfig({ user: 'bob' })['sasl.username'], 'bob');
  assert.deepEqual(broker.platformaticConfig().bootstrapBrokers, [broker.bootstrapServers]);

  assert.match(broker.oidcTokenUrl ?? '', /\/oauth\/token$/);
  await broker.changeLogins({ tokenEndpoint: 'stopped' });
  assert.equal((await broker.logins()).tokenEndpoint, 'stopped');
  await broker.stop();
}

void projectAndSchemas()
  .then(logins)
  .then(() => console.log('done'));
