import { Kafka, logLevel, Partitioners } from 'kafkajs';
import { expect, onTestFinished, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { parseRelease } from '../../../src/releases/emulation/emulated-release.ts';
import { releaseTable } from '../../../src/releases/emulation/tables/release-table.ts';
import { allReleases } from '../../../src/releases/emulation/tables/releases.ts';
import { errorName } from '../../../src/wire/errors.ts';
import { sendToEachPartition } from '../../support/clients/kafkajs.ts';
import { RawConnection } from '../../support/clients/raw-client.ts';

async function started(emulate, options = {}) {
  const kafka = await Broker.start({ ephemeral: true, port: 0, emulate, ...options });
  onTestFinished(() => kafka.stop());
  return kafka;
}

/** Returns the response, or "closed". */
async function send({ bootstrapServers }, api, version, body = {}) {
  const connection = await RawConnection.open({ host: '127.0.0.1', port: Number(bootstrapServers.split(':')[1]) });
  const outcome = await connection.send({ api, version, body });
  connection.close();
  return outcome.body ?? outcome.kind;
}

const versionsOf = (kafka) => send(kafka, 'ApiVersions', 3, { clientSoftwareName: 'a', clientSoftwareVersion: '1' });
const levelsOf = ({ finalizedFeatures }) =>
  Object.fromEntries(finalizedFeatures.map((each) => [each.name, each.maxVersionLevel]));
const unavailable = async (kafka) =>
  (await kafka.events({ kind: 'feature-unavailable' })).map(({ details }) => details);

test.each(allReleases())('%s advertises its APIs and features', async (release) => {
  const response = await versionsOf(await started(release));
  const { apis, finalizedFeatures } = releaseTable(release);
  expect(response.apiKeys).toEqual(
    [...apis].map(([apiKey, { min, max }]) => ({ apiKey, minVersion: min, maxVersion: max })),
  );
  expect(levelsOf(response)).toEqual(Object.fromEntries([...finalizedFeatures].map(([name, { max }]) => [name, max])));
});

test('a newer ApiVersions request learns the range of the release', async () => {
  const kafka = await started('2.8');
  expect(await send(kafka, 'ApiVersions', 4)).toMatchObject({
    errorCode: 35,
    apiKeys: [{ apiKey: 18, maxVersion: 3 }],
  });
  expect(await unavailable(kafka)).toEqual([]);
});

test.each([
  ['2.8', 'Metadata', 12, 'closed', 'Metadata v12', '3.1'],
  ['2.8', 'ListTransactions', 0, 'closed', 'ListTransactions v0', '3.0'],
  ['2.8', 'ConsumerGroupHeartbeat', 0, 'closed', 'KIP-848', '4.0'],
  ['3.9', 'ConsumerGroupHeartbeat', 0, 'UNSUPPORTED_VERSION', 'KIP-848', '4.0'],
  ['3.9', 'EndTxn', 5, 'closed', 'EndTxn v5', '4.0'],
  ['4.1', 'ShareGroupHeartbeat', 1, 'UNSUPPORTED_VERSION', 'share groups', '4.2'],
  ['4.1', 'StreamsGroupHeartbeat', 0, 'closed', 'streams groups', '4.2'],
])(
  '%s refuses %s v%i, and names the release that has it',
  async (release, api, version, outcome, feature, introducedIn) => {
    const kafka = await started(release);
    const response = await send(kafka, api, version);
    expect(response === 'closed' ? response : errorName(response.errorCode)).toBe(outcome);
    expect(await unavailable(kafka)).toMatchObject([
      { feature: expect.stringContaining(feature), release, introducedIn },
    ]);
  },
);

test('the versions that 4.0 removed follow the release', async () => {
  expect(await send(await started('3.9'), 'ListOffsets', 0)).toMatchObject({ topics: [] });
  expect(await send(await started('4.0'), 'ListOffsets', 0)).toBe('closed');
});

test('a feature that the stored levels lack is not reported, and levels cannot change', async () => {
  const kafka = await started('4.2', { releaseVersion: '3.9' });
  expect(levelsOf(await versionsOf(kafka))).not.toHaveProperty(['transaction.version']);
  const featureUpdates = [{ feature: 'metadata.version', maxVersionLevel: 29 }];
  expect((await send(kafka, 'UpdateFeatures', 2, { featureUpdates })).errorMessage).toContain('--emulate');
});

test.each([
  ['without a login', {}, undefined],
  ['with a login', { users: [{ username: 'a', password: 'b' }] }, { mechanism: 'plain', username: 'a', password: 'b' }],
])(
  'a cluster that emulates 2.8 replicates transactions %s',
  async (_title, options, sasl) => {
    const kafka = await started('2.8', { brokers: 3, ...options });
    await kafka.createTopic('orders', { partitions: 3, replicas: 3, configs: { 'min.insync.replicas': 3 } });
    const client = new Kafka({ brokers: kafka.bootstrapServers.split(','), sasl, logLevel: logLevel.NOTHING });
    const producer = client.producer({ transactionalId: 'tx', createPartitioner: Partitioners.DefaultPartitioner });
    await producer.connect();
    onTestFinished(() => producer.disconnect());
    const transaction = await producer.transaction();
    await sendToEachPartition(transaction, 'orders', ['v', 'v', 'v']);
    await transaction.commit();
    expect(await kafka.records('orders', { atLeast: 3, timeoutMs: 30_000 })).toHaveLength(3);
    expect(await unavailable(kafka)).toEqual([]);
  },
  60_000,
);

test.each([
  ['confluentinc/cp-kafka:7.9.2', '3.9'],
  ['confluentinc/cp-kafka:6.2.1', '2.8'],
  ['confluentinc/cp-server:8.0.0-1-ubi9', '4.0'],
  ['confluentinc/confluent-local:7.4.0.arm64', '3.4'],
  ['mirror.example:5000/apache/kafka:3.7.0@sha256:abc', '3.7'],
  ['apache/kafka-native:latest', '4.4'],
  ['apache/kafka', '4.4'],
  ['bitnami/kafka:3.6', '3.6'],
  ['bitnamilegacy/kafka:3.3.2-debian-11-r1', '3.3'],
])('the image %s has Kafka %s', (image, release) => {
  expect(parseRelease(image)).toBe(release);
});

test.each([
  ['2.7', /from 2\.8 to 4\.4/],
  ['7.6.1', /Confluent Platform 7\.6, use 3\.6/],
  ['confluentinc/cp-kafka:6.1.0', /6\.2 or later/],
  ['confluentinc/cp-kafka:3.3.0', /6\.2 or later/],
  ['apache/kafka:7.9.2', /from 2\.8 to 4\.4/],
  ['apache/kafka:3.10.0', /from 2\.8 to 4\.4/],
  ['bitnami/kafka:3', /image of one/],
  ['apache/kafka@sha256:abc', /image of one/],
  ['redpandadata/redpanda:latest', /image of one/],
  [3.9, /emulate/],
])('emulate: %j is refused', async (emulate, message) => {
  await expect(started(emulate)).rejects.toThrow(message);
});
