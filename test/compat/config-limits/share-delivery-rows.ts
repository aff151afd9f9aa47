// The rows of the settings that govern the delivery to share consumers.

import { buildBatch } from '../../../src/wire/records/records.ts';
import { errorOf, first } from '../../support/clients/plain-client.ts';
import type { Body } from '../../support/clients/raw-client.ts';
import { acknowledgementBatches } from '../../support/clients/share-client.ts';
import { until } from '../../support/until.ts';
import type { Probe } from './probes.ts';
import type { End, Row, Rows } from './rows.ts';
import { GROUP, type Scene, TOPIC } from './scene.ts';

interface Delivery {
  readonly lockDurationMs: number;
  readonly count: number;
}

/** Returns a function that fetches, after releasing offset 0 if `releases` is set. */
async function consumerOf(scene: Scene, recordCount: number): Promise<(releases?: boolean) => Promise<Delivery>> {
  const { client } = scene;
  const records = Array.from({ length: recordCount }, () => ({ key: null, value: null }));
  await client.produce(TOPIC, buildBatch({ nowMs: Date.now(), records }));
  const { topicId } = first(await client.send('Metadata', 12, { topics: [{ name: TOPIC }] }), 'topics');
  const initial = { groupId: GROUP, topics: [{ topicId, partitions: [{ partition: 0, startOffset: 0 }] }] };
  await client.send('FindCoordinator', 6, { keyType: 2, coordinatorKeys: [`${GROUP}:${topicId}:0`] });
  await until(
    () => client.send('InitializeShareGroupState', 0, initial),
    (response) => errorOf(first(response, 'results', 'partitions')) === 'NONE',
  );
  let shareSessionEpoch = 0;
  return async (releases = false) => {
    const member = () => ({ groupId: GROUP, memberId: 'm', shareSessionEpoch: shareSessionEpoch++ });
    const topics = (batches: Body[]) => [
      { topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches: batches }] },
    ];
    if (releases) {
      await client.send('ShareAcknowledge', 2, {
        ...member(),
        topics: topics(acknowledgementBatches([[0, 0, 'release']])),
      });
    }
    const limits = { maxWaitMs: releases ? 0 : 10_000, minBytes: 1, maxRecords: recordCount, shareAcquireMode: 1 };
    const response = await client.send('ShareFetch', 2, { ...member(), ...limits, topics: topics([]) });
    const partition = (response['responses'] as Body[]).length === 0 ? {} : first(response, 'responses', 'partitions');
    const [range] = (partition['acquiredRecords'] ?? []) as { lastOffset: number }[];
    return { lockDurationMs: response['acquisitionLockTimeoutMs'] as number, count: (range?.lastOffset ?? -1) + 1 };
  };
}

const probe = (run: Probe['run']): Probe => ({ broker: { 'share.coordinator.state.topic.num.partitions': '1' }, run });

const lockDuration = probe(async (scene) => `${(await (await consumerOf(scene, 1))()).lockDurationMs}`);
const inFlight = probe(async (scene) => `${(await (await consumerOf(scene, 10_001))()).count}`);
const deliveries = probe(async (scene) => {
  const fetch = await consumerOf(scene, 1);
  let count = 0;
  while ((await fetch(count > 0)).count > 0) count++;
  return `${count}`;
});

const allowedBy = (value: string, bound: string): End => ({ value, outcome: value, with: { [bound]: value } });

/** The rows of one group config, of its default on the broker, and of its two bounds. */
function rowsOf(
  name: string,
  of: Probe,
  [lowest, usual, highestDefault, highest]: readonly [string, string, string, string],
) {
  const [min, max] = [`group.share.min.${name}`, `group.share.max.${name}`];
  const broker: Rows = {
    [`group.share.${name}`]: [of, allowedBy(lowest, min), allowedBy(highestDefault, max)],
    [min]: [of, usual, usual],
    [max]: [of, usual, usual],
  };
  const group: Row = [of, allowedBy(lowest, min), ['refused', allowedBy(highest, max)]];
  return { broker, group: { [`share.${name}`]: group } };
}

const rows = [
  rowsOf('delivery.count.limit', deliveries, ['2', '5', '10', '25']),
  rowsOf('partition.max.record.locks', inFlight, ['100', '2000', '10000', '10000']),
  rowsOf('record.lock.duration.ms', lockDuration, ['1000', '30000', '3600000', '3600000']),
];

export const shareDeliveryGroupRows: Rows = Object.assign({}, ...rows.map(({ group }) => group));

export const shareDeliveryBrokerRows: Rows = {
  ...Object.assign({}, ...rows.map(({ broker }) => broker)),
  'group.share.max.share.sessions': [
    lockDuration,
    ['refused', { outcome: '30000', with: { 'group.share.max.size': '1' } }],
    '30000',
  ],
};
