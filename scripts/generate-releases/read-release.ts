/** Reads the table of a release from its jars and from a running broker. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { configResourceType } from '../../src/config/config-resource.ts';
import { type Release, usesZooKeeper } from '../../src/releases/emulation/tables/releases.ts';
import type { ReleaseSetting, ReleaseTable } from '../../src/releases/emulation/tables/table-types.ts';
import type { ApiVersionsResponse } from '../../src/wire/schema/api-versions.ts';
import type { CreateTopicsResponse } from '../../src/wire/schema/create-topics.ts';
import type { DescribeConfigsResponse } from '../../src/wire/schema/describe-configs.ts';
import { type Body, RawConnection } from '../../test/support/clients/raw-client.ts';
import { releaseClassPath, startRelease } from '../../test/support/clusters/releases.ts';
import { repositoryPath, runOrThrow } from '../../test/support/processes.ts';
import { cached, JAVA_LINT, javaArguments } from '../../test/support/toolchain.ts';

type Settings = Readonly<Record<string, ReleaseSetting>>;

/** The output of Definitions.java. */
interface Definitions {
  readonly apiNames: Readonly<Record<number, string>>;
  readonly topic: Settings;
  readonly broker: Settings;
  readonly group: Settings;
}

/**
 * LeaderAndIsr, StopReplica, UpdateMetadata, ControlledShutdown, AlterIsr and AllocateProducerIds. WriteTxnMarkers is
 * not among them, because the admin client aborts transactions with it.
 */
const ZOOKEEPER_INTER_BROKER_APIS = [4, 5, 6, 7, 56, 67];
const API_VERSIONS = 18;
const TOPIC = 'sample';
const ATTEMPTS_MAX = 600;

export async function readRelease(release: Release): Promise<ReleaseTable> {
  const definitions = await readDefinitions(release);
  const broker = await startRelease(release);
  try {
    const connection = await RawConnection.open({ host: '127.0.0.1', port: broker.port });
    await createTopic(connection);
    const topicSettings = await withListing(connection, configResourceType.TOPIC, TOPIC, definitions.topic);
    const brokerSettings = await withListing(connection, configResourceType.BROKER, '1', definitions.broker);
    const groupSettings = await withListing(connection, configResourceType.GROUP, 'sample', definitions.group);
    // A broker that knows the topic has also replayed the finalized features.
    const { apiKeys, supportedFeatures, finalizedFeatures } = await newestApiVersions(connection);
    const apis = apiKeys.filter(
      ({ apiKey }) => !usesZooKeeper(release) || !ZOOKEEPER_INTER_BROKER_APIS.includes(apiKey),
    );
    return {
      apis: new Map(
        apis.map(({ apiKey, minVersion: min, maxVersion: max }) => [
          apiKey,
          { name: definitions.apiNames[apiKey]!, min, max },
        ]),
      ),
      supportedFeatures: new Map(
        supportedFeatures.map(({ name, minVersion: min, maxVersion: max }) => [name, { min, max }]),
      ),
      finalizedFeatures: new Map(
        finalizedFeatures.map(({ name, minVersionLevel: min, maxVersionLevel: max }) => [name, { min, max }]),
      ),
      topicSettings,
      brokerSettings,
      groupSettings,
    };
  } finally {
    await broker.remove();
  }
}

async function readDefinitions(release: Release): Promise<Definitions> {
  const source = join(repositoryPath, 'scripts', 'generate-releases', 'Definitions.java');
  const classes = await cached('release-definitions', [readFileSync(source, 'utf8')], async (path) => {
    await runOrThrow('javac', [...JAVA_LINT, '-d', path, '-cp', await releaseClassPath('2.8'), source]);
  });
  const classPath = `${classes}:${await releaseClassPath(release)}`;
  return JSON.parse(await runOrThrow('java', javaArguments({ classPath }, '256m', 'Definitions', [])));
}

async function newestApiVersions(connection: RawConnection): Promise<ApiVersionsResponse> {
  const { apiKeys } = await send<ApiVersionsResponse>(connection, 'ApiVersions', 0, {});
  const { maxVersion } = apiKeys.find(({ apiKey }) => apiKey === API_VERSIONS)!;
  return send(connection, 'ApiVersions', maxVersion, { clientSoftwareName: 'ottla', clientSoftwareVersion: '0' });
}

/** Marks the settings that DescribeConfigs omits. */
async function withListing(
  connection: RawConnection,
  resourceType: number,
  resourceName: string,
  settings: Settings,
): Promise<Map<string, ReleaseSetting>> {
  if (Object.keys(settings).length === 0) return new Map();
  const listed = await listedNames(connection, resourceType, resourceName);
  return new Map(
    Object.entries(settings).map(([name, { type, defaultText, ...rest }]) => [
      name,
      { type, defaultText, ...rest, ...(listed.has(name) ? {} : { unlisted: true }) },
    ]),
  );
}

async function createTopic(connection: RawConnection): Promise<void> {
  const request = { topics: [{ name: TOPIC, numPartitions: 1, replicationFactor: 1 }], timeoutMs: 50_000 };
  await untilSuccess(
    'CreateTopics',
    async () => (await send<CreateTopicsResponse>(connection, 'CreateTopics', 5, request)).topics[0]!,
  );
}

async function listedNames(
  connection: RawConnection,
  resourceType: number,
  resourceName: string,
): Promise<Set<string>> {
  const request = { resources: [{ resourceType, resourceName, configurationKeys: null }] };
  const { configs } = await untilSuccess(
    'DescribeConfigs',
    async () => (await send<DescribeConfigsResponse>(connection, 'DescribeConfigs', 4, request)).results[0]!,
  );
  return new Set(configs.map(({ name }) => name));
}

/** A broker serves requests before its metadata contains the broker itself, or a new topic. */
async function untilSuccess<Result extends { errorCode: number }>(
  api: string,
  attempt: () => Promise<Result>,
): Promise<Result> {
  for (let attempts = 1; ; attempts++) {
    const result = await attempt();
    if (result.errorCode === 0) return result;
    if (attempts === ATTEMPTS_MAX) throw new Error(`${api} failed with error ${result.errorCode}.`);
    await sleep(100);
  }
}

async function send<Response>(connection: RawConnection, api: string, version: number, body: Body): Promise<Response> {
  const response = await connection.send({ api, version, body });
  if (response.kind !== 'answer') throw new Error(`${api} got no response (${response.kind}).`);
  return response.body as Response;
}
