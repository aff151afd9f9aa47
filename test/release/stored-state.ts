/**
 * Everything that clients can read of a cluster's stored data, as lines of text by subject. It leaves out what may differ after a
 * restart or in a later release: leaders, addresses, default values and the order of unordered lists.
 *
 * The fixtures of earlier releases hold these lines, so their format is fixed. Add a new subject instead of changing one.
 */
import * as header from '../../src/wire/records/record-batch.ts';
import { batches, ensureValidBatch, readRecords } from '../../src/wire/records/records.ts';
import { aclFilter } from '../support/clients/acls.ts';
import type { Body } from '../support/clients/raw-client.ts';
import { type ClusterClient, firstIn, listIn } from './cluster-client.ts';

export type StoredState = Record<string, string[]>;

export const resourceTypes = { topic: 2, broker: 4, clientMetrics: 16, group: 32 } as const;
/** The values of `configSource` for a config that was set on a resource of the type, and not inherited. */
const OWN_SOURCES = { topic: [1], broker: [2, 3], clientMetrics: [7], group: [8] };
const EARLIEST = -2;

/** `name=value` for each field; bytes are shown as text. */
function show(body: Body, ...fields: string[]): string {
  const text = (value: unknown) =>
    typeof value === 'object' && !Buffer.isBuffer(value) ? JSON.stringify(value) : value;
  return fields.map((field) => `${field}=${text(body[field])}`).join(' ');
}

export async function readStoredState(client: ClusterClient, isSecured = false): Promise<StoredState> {
  const metadata = await client.send('Metadata', 12, { topics: null, allowAutoTopicCreation: false });
  const state: StoredState = { cluster: [show(metadata, 'clusterId')], partitions: [], configs: [] };
  const topics = listIn(metadata, 'topics').sort((a, b) => (String(a['name']) < String(b['name']) ? -1 : 1));
  state['topics'] = topics.map(
    (topic) => `${show(topic, 'name', 'topicId')} partitions=${listIn(topic, 'partitions').length}`,
  );
  for (const topic of topics.filter(({ isInternal }) => !isInternal)) {
    const name = String(topic['name']);
    state['configs']!.push(...(await readConfigs(client, 'topic', name)));
    for (const partition of listIn(topic, 'partitions')) {
      const index = partition['partitionIndex'] as number;
      const isr = (partition['isrNodes'] as number[]).toSorted();
      state['partitions']!.push(`${name}-${index} ${show(partition, 'replicaNodes')} isr=${isr}`);
      state[`log ${name}-${index}`] = await readLog(client, name, index);
      state[`producers ${name}-${index}`] = await readProducers(client, name, index);
    }
  }
  state['partitions']!.sort();
  for (const name of ['', '1']) state['configs']!.push(...(await readConfigs(client, 'broker', name)));
  state['configs']!.push(...(await readConfigs(client, 'group', 'modern')));
  state['configs']!.push(...(await readConfigs(client, 'clientMetrics', 'producers')));
  state['quotas'] = await readQuotas(client);
  const credentials = await client.send('DescribeUserScramCredentials', 0, { users: null });
  state['credentials'] = listIn(credentials, 'results')
    .flatMap((user) =>
      listIn(user, 'credentialInfos').map((info) => `${user['user']} ${show(info, 'mechanism', 'iterations')}`),
    )
    .sort();
  if (isSecured) state['acls'] = await readAcls(client);
  return { ...state, ...(await readGroups(client)), transactions: await readTransactions(client) };
}

export async function readVoters(client: ClusterClient): Promise<string[]> {
  const topics = [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }];
  const quorum = firstIn(await client.send('DescribeQuorum', 2, { topics }), 'topics', 'partitions');
  return listIn(quorum, 'currentVoters')
    .map((voter) => show(voter, 'replicaId', 'replicaDirectoryId'))
    .sort();
}

export async function readLog(client: ClusterClient, topic: string, partition: number): Promise<string[]> {
  const topics = [{ name: topic, partitions: [{ partitionIndex: partition, timestamp: EARLIEST }] }];
  const earliest = firstIn(await client.send('ListOffsets', 7, { replicaId: -1, topics }), 'topics', 'partitions');
  const lines: string[] = [];
  let fetchOffset = earliest['offset'] as number;
  // Version 10 is served by the leader only.
  const fetch = async (isolationLevel: number): Promise<Body> => {
    const partitions = [{ partition, fetchOffset, partitionMaxBytes: 1 << 20 }];
    const request = { replicaId: -1, maxBytes: 1 << 20, isolationLevel, topics: [{ topic, partitions }] };
    return firstIn(await client.send('Fetch', 10, request), 'responses', 'partitions');
  };
  const committed = await fetch(1);
  lines.push(show(committed, 'logStartOffset', 'lastStableOffset', 'highWatermark'));
  lines.push(
    ...listIn(committed, 'abortedTransactions').map((one) => `aborted ${show(one, 'producerId', 'firstOffset')}`),
  );
  while (fetchOffset < (committed['highWatermark'] as number)) {
    const records = (await fetch(0))['records'] as Buffer;
    if (records.length === 0) throw new Error(`${topic}-${partition} has no records at offset ${fetchOffset}`);
    for (const { position, sizeInBytes } of batches(records)) {
      const batch = records.subarray(position, position + sizeInBytes);
      lines.push(...showBatch(batch));
      fetchOffset = header.nextOffset(batch, 0);
    }
  }
  return lines;
}

export function showBatch(batch: Buffer): string[] {
  // The CRC is verified but not shown: it covers the delete horizon, which each replica's cleaner sets by itself.
  ensureValidBatch(batch, 0);
  const producer = [header.producerId(batch, 0), header.producerEpoch(batch, 0), header.baseSequence(batch, 0)].join(
    '/',
  );
  const attributes = header.attributes(batch, 0);
  const encoding = header.isControl(attributes) ? 'hex' : 'utf8';
  const text = (bytes: Buffer | null) => bytes?.toString(encoding) ?? null;
  return [
    `batch ${header.compressionType(attributes)} leaderEpoch=${header.partitionLeaderEpoch(batch, 0)} producer=${producer}`,
    ...readRecords(batch).map(({ offset, timestamp, key, value, headers }) =>
      [
        `${offset} at ${timestamp}: ${text(key)}=${text(value)}`,
        ...headers.map((one) => `${one.key}:${text(one.value)}`),
      ].join(' '),
    ),
  ];
}

async function readProducers(client: ClusterClient, name: string, partition: number): Promise<string[]> {
  const response = await client.send('DescribeProducers', 0, { topics: [{ name, partitionIndexes: [partition] }] });
  return listIn(firstIn(response, 'topics', 'partitions'), 'activeProducers')
    .map((producer) => show(producer, 'producerId', 'producerEpoch', 'lastSequence', 'currentTxnStartOffset'))
    .sort();
}

export async function readConfigs(
  client: ClusterClient,
  type: keyof typeof resourceTypes,
  name: string,
): Promise<string[]> {
  const resources = [{ resourceType: resourceTypes[type], resourceName: name, configurationKeys: null }];
  return listIn(firstIn(await client.send('DescribeConfigs', 4, { resources }, 1), 'results'), 'configs')
    .filter(({ configSource }) => OWN_SOURCES[type].includes(configSource as number))
    .map((config) => `${type} '${name}' ${config['name']}=${config['value']}`)
    .sort();
}

async function readQuotas(client: ClusterClient): Promise<string[]> {
  const response = await client.send('DescribeClientQuotas', 1, { components: [], strict: false });
  return listIn(response, 'entries')
    .flatMap((entry) => {
      const entity = listIn(entry, 'entity').map((part) => `${part['entityType']}:${part['entityName']}`);
      return listIn(entry, 'values').map(({ key, value }) => `${entity.toSorted()} ${key}=${value}`);
    })
    .sort();
}

async function readAcls(client: ClusterClient): Promise<string[]> {
  return listIn(await client.send('DescribeAcls', 3, { ...aclFilter() }), 'resources')
    .flatMap((resource) =>
      listIn(resource, 'acls').map(
        (acl) =>
          `${show(resource, 'resourceType', 'resourceName', 'patternType')} ${show(acl, 'principal', 'host', 'operation', 'permissionType')}`,
      ),
    )
    .sort();
}

/** The stored start offset is left out, because it trails the acknowledgements until a session closes. */
async function readShareOffsets(client: ClusterClient, groupId: string): Promise<string[]> {
  const response = await client.send('DescribeShareGroupOffsets', 1, { groups: [{ groupId, topics: null }] });
  return listIn(firstIn(response, 'groups'), 'topics').flatMap((topic) =>
    listIn(topic, 'partitions').map(
      (one) => `${groupId} ${topic['topicName']}-${one['partitionIndex']} ${show(one, 'lag')}`,
    ),
  );
}

async function readTopology(client: ClusterClient, groupId: string): Promise<string[]> {
  const group = firstIn(await client.send('StreamsGroupDescribe', 0, { groupIds: [groupId] }), 'groups');
  return listIn(group['topology'] as Body, 'subtopologies').map(
    (one) => `${groupId} ${show(one, 'subtopologyId', 'sourceTopics')}`,
  );
}

/** Each broker lists only what it coordinates. */
async function listOnAllBrokers(client: ClusterClient, api: string, version: number, field: string): Promise<Body[]> {
  const listed: Body[] = [];
  for (let position = 1; position <= client.brokerCount; position++) {
    listed.push(...listIn(await client.send(api, version, {}, position), field));
  }
  return listed;
}

export async function readOffsets(client: ClusterClient, groupId: string): Promise<string[]> {
  const response = await client.send('OffsetFetch', 8, { groups: [{ groupId, topics: null }] });
  return listIn(firstIn(response, 'groups'), 'topics')
    .flatMap((topic) =>
      listIn(topic, 'partitions').map(
        (one) =>
          `${groupId} ${topic['name']}-${one['partitionIndex']} ${show(one, 'committedOffset', 'committedLeaderEpoch', 'metadata')}`,
      ),
    )
    .sort();
}

async function readGroups(client: ClusterClient): Promise<StoredState> {
  const groups: string[] = [];
  const offsets: string[] = [];
  for (const group of await listOnAllBrokers(client, 'ListGroups', 5, 'groups')) {
    const groupId = String(group['groupId']);
    groups.push(`${groupId} ${show(group, 'groupType', 'groupState', 'protocolType')}`);
    const isShare = group['groupType'] === 'share';
    offsets.push(...(await (isShare ? readShareOffsets : readOffsets)(client, groupId)));
    if (group['groupType'] === 'streams') groups.push(...(await readTopology(client, groupId)));
    if (isShare || group['groupType'] === 'streams') continue;
    const isClassic = group['groupType'] === 'classic';
    const response = isClassic
      ? await client.send('DescribeGroups', 5, { groups: [groupId] })
      : await client.send('ConsumerGroupDescribe', 0, { groupIds: [groupId] });
    for (const member of listIn(firstIn(response, 'groups'), 'members')) {
      const details = isClassic
        ? show(member, 'memberMetadata', 'memberAssignment')
        : `${show(member, 'memberEpoch', 'subscribedTopicNames')} ${listIn(member['assignment'] as Body, 'topicPartitions').map((one) => show(one, 'topicName', 'partitions'))}`;
      groups.push(`${groupId} ${show(member, 'memberId', 'clientId')} ${details}`);
    }
  }
  return { groups: groups.sort(), offsets: offsets.sort() };
}

async function readTransactions(client: ClusterClient): Promise<string[]> {
  const lines: string[] = [];
  for (const { transactionalId } of await listOnAllBrokers(client, 'ListTransactions', 0, 'transactionStates')) {
    const response = await client.send('DescribeTransactions', 0, { transactionalIds: [transactionalId] });
    const described = firstIn(response, 'transactionStates');
    const topics = listIn(described, 'topics').map(
      ({ topic, partitions }) => `${topic}:${(partitions as number[]).toSorted()}`,
    );
    const fields = ['transactionalId', 'transactionState', 'producerId', 'producerEpoch', 'transactionTimeoutMs'];
    lines.push(`${show(described, ...fields)} topics=${topics.toSorted()}`);
  }
  return lines.sort();
}
