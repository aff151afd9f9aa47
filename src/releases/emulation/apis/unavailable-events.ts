/** Explains a request that the emulated release cannot serve, and names the release that can. */
import { type Client, clientFields, clientName } from '../../../apis/events/response-observer.ts';
import type { BrokerEvent } from '../../../base/event-log.ts';
import { plain, text } from '../../../base/event-text.ts';
import { releaseTable } from '../tables/release-table.ts';
import { allReleases, type Release } from '../tables/releases.ts';
import type { ReleaseTable } from '../tables/table-types.ts';

interface GroupProtocol {
  readonly name: string;
  /** Some releases list the APIs of a protocol before they finalize its feature by default. */
  readonly feature: string;
}

export function groupProtocolOf(apiName: string): GroupProtocol | null {
  if (apiName.startsWith('ConsumerGroup'))
    return { name: 'the consumer group protocol (KIP-848)', feature: 'group.version' };
  if (apiName.startsWith('StreamsGroup')) return { name: 'streams groups (KIP-1071)', feature: 'streams.version' };
  return apiName.includes('Share') ? { name: 'share groups (KIP-932)', feature: 'share.version' } : null;
}

export interface UnavailableRequest {
  readonly apiKey: number;
  readonly apiName: string;
  readonly apiVersion: number;
  readonly client: Client;
}

/** Returns null if no release serves the request by default. */
export function unavailableEvent(release: Release, request: UnavailableRequest): BrokerEvent | null {
  const { apiKey, apiName, apiVersion, client } = request;
  const protocol = groupProtocolOf(apiName);
  const hasProtocol = ({ finalizedFeatures }: ReleaseTable): boolean =>
    protocol === null || finalizedFeatures.has(protocol.feature);
  const hasVersion = (table: ReleaseTable): boolean =>
    hasProtocol(table) && apiVersion <= (table.apis.get(apiKey)?.max ?? -1);
  const lacksProtocol = protocol !== null && !hasProtocol(releaseTable(release));
  const introducedIn = allReleases().find((other) => (lacksProtocol ? hasProtocol : hasVersion)(releaseTable(other)));
  if (introducedIn === undefined) return null;
  const feature = lacksProtocol ? protocol.name : `${apiName} v${apiVersion}`;
  return {
    kind: 'feature-unavailable',
    message: 'a client needs a feature that the emulated release lacks',
    explanation: text`${clientName(client)} needs ${plain(feature)}, which Kafka has by default from ${introducedIn}, but this broker emulates Kafka ${release}`,
    fields: { ...clientFields(client), feature, release, introducedIn },
    repeatKey: `${feature} ${client.clientId}`,
  };
}
