/** Replaces the handlers of the APIs that an emulated release lists, but serves differently. */
import { type ApiVersionsServices, apiVersionsHandler, type FeatureView } from '../../../apis/api-versions.ts';
import { type Api, type ApiTable, apiOf, apiTableOf } from '../../../apis/pipeline/dispatch.ts';
import { KafkaError } from '../../../wire/errors.ts';
import { releaseTable } from '../tables/release-table.ts';
import { isBefore, type Release, usesZooKeeper } from '../tables/releases.ts';
import { type OldDeleteRecordsServices, oldDeleteRecords } from './old-delete-records.ts';
import { withOldGroupDescriptions } from './old-group-descriptions.ts';
import { groupProtocolOf, unavailableEvent } from './unavailable-events.ts';
import { type MinIsrServices, withUncappedMinIsr } from './uncapped-min-isr.ts';
import { withZstdCheck } from './zstd-fetch-check.ts';

export type EmulationServices = Omit<ApiVersionsServices, 'apis'> & MinIsrServices & OldDeleteRecordsServices;

/** Kafka lists these from 3.7, and only if a receiver of client metrics is configured. So does Ottla's own table. */
const TELEMETRY_APIS: readonly string[] = ['GetTelemetrySubscriptions', 'PushTelemetry'];
/** Clients choose their requests by these features, so the reported level must not exceed that of the data directory. */
const CLIENT_FEATURES: readonly string[] = ['group.version', 'share.version', 'streams.version', 'transaction.version'];

/** Returns the APIs of `native` that the release has, with its highest versions. */
export function emulatedTable(release: Release, native: ApiTable, services: EmulationServices): ApiTable {
  const { apis, finalizedFeatures } = releaseTable(release);
  const served = (api: Api): Api => {
    if (api.name === 'ApiVersions') {
      const features = (): FeatureView => emulatedFeatures(release, services.features());
      return apiOf(apiVersionsHandler({ ...services, apis: () => [...table.values()], features }));
    }
    if (api.name === 'UpdateFeatures') return withFixedFeatures(api, release);
    if (api.name === 'DescribeGroups' && isBefore(release, '4.0')) return withOldGroupDescriptions(api);
    if (api.name === 'Produce' && isBefore(release, '3.7')) return withUncappedMinIsr(api, services);
    if (api.name === 'Fetch' && isBefore(release, '4.0')) return withZstdCheck(api, services.partitions);
    if (api.name === 'DeleteRecords' && isBefore(release, '4.2')) return oldDeleteRecords(services);
    const protocol = groupProtocolOf(api.name);
    return protocol === null || finalizedFeatures.has(protocol.feature) ? api : switchedOff(api, release, services);
  };
  const table: ApiTable = apiTableOf(
    [...native.values()].flatMap((api) => {
      if (TELEMETRY_APIS.includes(api.name)) return isBefore(release, '3.7') ? [] : [api];
      const advertised = apis.get(api.apiKey);
      return advertised === undefined
        ? []
        : [{ ...served(api), advertised, versions: { min: api.versions.min, max: advertised.max } }];
    }),
  );
  return table;
}

function emulatedFeatures(release: Release, actual: FeatureView): FeatureView {
  const { supportedFeatures, finalizedFeatures } = releaseTable(release);
  const limitOf = (name: string): number =>
    CLIENT_FEATURES.includes(name) ? (actual.finalized.get(name) ?? 0) : Infinity;
  return {
    supported: supportedFeatures,
    finalized: new Map([...finalizedFeatures].map(([name, { max }]) => [name, Math.min(max, limitOf(name))])),
    finalizedEpoch: usesZooKeeper(release) ? 0 : actual.finalizedEpoch,
  };
}

/** Kafka checks the feature before it authorizes the request. */
function switchedOff({ handler, apiKey, name }: Api, release: Release, { events }: EmulationServices): Api {
  // Admin clients try these APIs to learn a group's type, and then fall back to DescribeGroups.
  const isProbe = name.endsWith('GroupDescribe');
  return apiOf({
    ...handler,
    access: 'anyone',
    handle(_request, client) {
      const event = isProbe
        ? null
        : unavailableEvent(release, { apiKey, apiName: name, apiVersion: client.apiVersion, client });
      if (event !== null) events.report(event);
      throw new KafkaError('UNSUPPORTED_VERSION');
    },
  });
}

/** The client sees the emulated levels, so its update could change the stored ones in a way that it does not expect. */
function withFixedFeatures({ handler }: Api, release: Release): Api {
  return apiOf({
    ...handler,
    handle() {
      const message = `Feature levels cannot change while the broker emulates Kafka ${release}. Start it without --emulate.`;
      throw new KafkaError('INVALID_REQUEST', message);
    },
  });
}
