/**
 * A private API that copies the changes of a race table to the other Ottla brokers, so that a client's result does not
 * depend on the broker that it asks. A lost message does no harm, because every race has a time limit.
 */
import { isOttlaRegistration } from '../../metadata/broker-kinds.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { BrokerPeers } from '../../peers/broker-peers.ts';
import { array, field, int32, message, string, struct } from '../../wire/schema.ts';
import { onCluster } from '../pipeline/access.ts';
import { type Api, apiOf } from '../pipeline/dispatch.ts';
import type { RaceTable } from './race-table.ts';

const TIMEOUT_MS = 1000;
/** The key follows that of the control API's link. */
const HEADER = { apiKey: 20_309, versions: '0', flexibleVersions: '0+' } as const;

const change = struct('RaceChange', {
  kind: field(string, '0+'),
  key: field(string, '0+'),
  oldPartitionCount: field(int32, '0+'),
  topicId: field(string, '0+'),
  client: field(string, '0+'),
});

const exchange = {
  request: message({
    ...HEADER,
    name: 'OttlaRacesRequest',
    kind: 'request',
    fields: () => ({ changes: field(array(change), '0+') }),
  }),
  response: message({ ...HEADER, name: 'OttlaRacesResponse', kind: 'response', fields: () => ({}) }),
};

export interface RacePeers {
  readonly brokerId: number;
  readonly image: () => MetadataImage;
  readonly peers: Pick<BrokerPeers, 'clientOf'>;
}

export function announceChanges(races: RaceTable, { brokerId, image, peers }: RacePeers): Promise<unknown> | undefined {
  const changes = races.takeChanges();
  if (changes.length === 0) return undefined;
  const options = { body: { changes }, isUnlisted: true, timeoutMs: TIMEOUT_MS };
  const sent = [...image().brokers.values()]
    .filter((broker) => broker.brokerId !== brokerId && !broker.fenced && isOttlaRegistration(broker))
    .map((broker) => peers.clientOf(broker.brokerId, 'races')?.send(exchange, options));
  return sent.length === 0 ? undefined : Promise.allSettled(sent);
}

export function racePeerApi(races: RaceTable): Api {
  return apiOf({
    ...exchange,
    access: [onCluster('CLUSTER_ACTION')],
    exemptFromQuota: true,
    handle({ changes }) {
      for (const { kind, ...fields } of changes) {
        if (kind === 'open' || kind === 'confirm' || kind === 'lose' || kind === 'end')
          races.apply({ kind, ...fields });
      }
      return {};
    },
    failed: () => null,
  });
}
