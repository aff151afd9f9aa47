import { describe, expect, it } from 'vitest';
import { everyApi } from '../../../scripts/generate-api-table.ts';
import { apiVersionsHandler, type FeatureView } from '../../../src/apis/api-versions.ts';
import { type ControllerApiServices, createControllerApiTable } from '../../../src/apis/index.ts';
import { errorCode } from '../../../src/wire/errors.ts';
import { requestHeaderVersion } from '../../../src/wire/message-framing.ts';
import { readFacts } from '../../support/golden.ts';
import { contextOf } from './api-fakes.ts';

interface Range {
  readonly min: number;
  readonly max: number;
}

interface FeatureFacts {
  readonly supported: Record<string, Range>;
  readonly finalized: Record<string, Range>;
}

const facts = readFacts<{
  apis: { apiKey: number; name: string; broker?: Range; controller?: Range; requestHeader?: Record<string, number> }[];
  brokerFeatures: FeatureFacts;
  brokerFeaturesV3: FeatureFacts;
  invalidClientSoftwareName: { requestVersion: number; errorCode: number; apiKeys: number };
  orderOfApiKeysInResponse: { broker: number[] };
}>('apis.json');

const features: FeatureView = {
  supported: new Map(Object.entries(facts.brokerFeatures.supported)),
  finalized: new Map([
    ...Object.entries(facts.brokerFeatures.finalized).map(([name, { max }]) => [name, max] as const),
    ['switched.off.version', 0],
  ]),
  finalizedEpoch: 17,
};

const table = everyApi();
/** The reference data comes from a broker that has no receiver for client metrics. */
const onlyWithReceiver = ['GetTelemetrySubscriptions', 'PushTelemetry'];
const offered = table.filter(({ name }) => !onlyWithReceiver.includes(name));
const handler = apiVersionsHandler({
  apis: () => offered,
  features: () => features,
  broker: { clusterId: 'ours', brokerId: 2 },
});
const software = {
  clientSoftwareName: 'apache-kafka-java',
  clientSoftwareVersion: '4.4.0',
  clusterId: null as string | null,
  nodeId: -1,
};

async function answer(apiVersion: number, request = software) {
  const response = await handler.handle(request, contextOf(apiVersion));
  if (response === null) throw new Error('no response');
  return response;
}

function byName<T extends { name?: string | undefined }>(list: readonly T[] | undefined, range: (item: T) => unknown) {
  return Object.fromEntries((list ?? []).map((item) => [item.name, range(item)]));
}

describe('ApiVersions', () => {
  it('reports the same version range as Apache Kafka for each implemented API, in the same order', async () => {
    const { apiKeys } = await answer(4);
    const there = new Set(apiKeys!.map(({ apiKey }) => apiKey));
    expect(there.size).toBeGreaterThanOrEqual(7);
    expect(apiKeys!.map(({ apiKey }) => apiKey)).toEqual(
      facts.orderOfApiKeysInResponse.broker.filter((apiKey) => there.has(apiKey)),
    );
    for (const { apiKey, minVersion, maxVersion } of apiKeys!) {
      const fact = facts.apis.find((api) => api.apiKey === apiKey)!;
      expect([fact.name, minVersion, maxVersion]).toEqual([fact.name, fact.broker!.min, fact.broker!.max]);
    }
  });

  it('uses the same request header versions as Apache Kafka for every API in the table', () => {
    for (const api of table) {
      const fact = facts.apis.find(({ apiKey }) => apiKey === api.apiKey)!;
      for (const [range, header] of Object.entries(fact.requestHeader!)) {
        const [min, max] = range.split('-').map(Number) as [number, number | undefined];
        for (let version = min; version <= (max ?? min); version++) {
          expect([api.name, version, requestHeaderVersion(api.request, version)]).toEqual([fact.name, version, header]);
        }
      }
    }
  });

  it('reports the same APIs and versions for a controller as Apache Kafka', () => {
    const services = new Proxy({} as ControllerApiServices, { get: () => new Proxy({}, {}) });
    const apis = [...createControllerApiTable(services).values()];
    expect(apis.length).toBe(facts.apis.filter(({ controller }) => controller).length);
    for (const { apiKey, advertised } of apis) {
      const fact = facts.apis.find((api) => api.apiKey === apiKey)!;
      expect([fact.name, advertised]).toEqual([fact.name, fact.controller]);
    }
  });

  it('reports Produce from version 0 for old librdkafka and still refuses versions 0 to 2', () => {
    const produce = table.find(({ apiKey }) => apiKey === 0)!;
    expect(produce.advertised).toEqual({ min: 0, max: 13 });
    expect(produce.versions).toEqual({ min: 3, max: 13 });
  });

  it('lists features with a minimum of 0 only from version 4 on (KAFKA-17492), and omits disabled features', async () => {
    for (const [version, expected] of [
      [4, facts.brokerFeatures],
      [3, facts.brokerFeaturesV3],
    ] as const) {
      const { supportedFeatures, finalizedFeatures, finalizedFeaturesEpoch } = await answer(version);
      expect(byName(supportedFeatures, ({ minVersion, maxVersion }) => ({ min: minVersion, max: maxVersion }))).toEqual(
        expected.supported,
      );
      expect(
        byName(finalizedFeatures, ({ minVersionLevel, maxVersionLevel }) => ({
          min: minVersionLevel,
          max: maxVersionLevel,
        })),
      ).toEqual(expected.finalized);
      expect(finalizedFeaturesEpoch).toBe(17);
    }
  });

  it('rejects an invalid client software name or version (KIP-511)', async () => {
    const fact = facts.invalidClientSoftwareName;
    for (const request of [
      { ...software, clientSoftwareName: '' },
      { ...software, clientSoftwareName: '-kafka' },
      { ...software, clientSoftwareName: 'my client' },
      { ...software, clientSoftwareVersion: '1.0.' },
      { ...software, clientSoftwareVersion: '1.0\n' },
    ]) {
      expect(await answer(fact.requestVersion, request)).toEqual({ errorCode: fact.errorCode });
    }
    expect(errorCode('INVALID_REQUEST')).toBe(fact.errorCode);
    // Versions below 3 have no such fields.
    expect(
      (await answer(2, { ...software, clientSoftwareName: '', clientSoftwareVersion: '' })).errorCode,
    ).toBeUndefined();
  });

  it.each([
    [null, -1, 'NONE'],
    ['ours', 2, 'NONE'],
    ['ours', 3, 'REBOOTSTRAP_REQUIRED'],
    ['theirs', 2, 'REBOOTSTRAP_REQUIRED'],
    ['ours', -1, 'INVALID_REQUEST'],
    [null, 2, 'INVALID_REQUEST'],
  ] as const)(
    'responds to a client that expects cluster %s and node %i with %s (KIP-1242)',
    async (clusterId, nodeId, error) => {
      expect((await answer(5, { ...software, clusterId, nodeId })).errorCode ?? 0).toBe(errorCode(error));
    },
  );

  it('does not compare the expected node before a SASL login', async () => {
    const context = contextOf(5);
    const beforeLogin = { ...context, connection: { ...context.connection, loginPhase: 'handshake' as const } };
    const response = await handler.handle({ ...software, clusterId: 'theirs', nodeId: 3 }, beforeLogin);
    expect(response?.errorCode).toBeUndefined();
  });

  it('stores the client software name and version on the connection', async () => {
    const context = contextOf(3);
    await handler.handle(software, context);
    expect(context.connection).toMatchObject({
      clientSoftwareName: 'apache-kafka-java',
      clientSoftwareVersion: '4.4.0',
    });
  });
});
