// What sets a release apart: the requests that it refuses, its settings and its timestamp limits.

import { everyApi } from '../../../../scripts/generate-api-table.ts';
import { releaseTable } from '../../../../src/releases/emulation/tables/release-table.ts';
import type { Release } from '../../../support/clusters/releases.ts';
import { ask, batch, createTopic, produce, RECORD_TIMESTAMP, type RequestStep, type Script } from '../script.ts';
import { appending, fetching, reading } from '../scripts/record-requests.ts';
import { adapted, newestIn } from './adapt.ts';

const YEAR_2100 = 4_102_444_800_000;
/** The inter-broker APIs that Kafka 2.8 lists. */
const ZOOKEEPER_API_KEYS = [4, 5, 6, 7, 56];
/** The two brokers' properties files differ in these settings. */
const SET_DIFFERENTLY =
  /^(listeners|zookeeper\.connect.*|controller\.quorum\.(voters|bootstrap.*)|group\.consumer\.(min\.)?heartbeat.*)$/;

/** Sends every version that Ottla has and the release lacks. */
function refusals(release: Release): Script {
  const steps = everyApi().flatMap(({ name: api, advertised }) =>
    Array.from({ length: advertised.max + 1 }, (_, version) => ({ api, version })).slice(
      Math.max(advertised.min, newestIn(release, api) + 1),
    ),
  );
  const switchedOff: RequestStep[] = [
    { api: 'ConsumerGroupHeartbeat', version: 0, body: { groupId: '@g', subscribedTopicNames: ['@t'] } },
    { api: 'ConsumerGroupDescribe', version: 0, body: { groupIds: ['@g'] } },
  ];
  const values = Array.from({ length: 128 }, (_, key) => key).filter((key) => !ZOOKEEPER_API_KEYS.includes(key));
  const software = { clientSoftwareName: 'differential', clientSoftwareVersion: '1' };
  const listing = ask('for clients', 'ApiVersions', software, {
    version: 3,
    keep: { of: 'apiKeys', by: 'apiKey', values },
  });
  return { name: 'emulated-refusals', steps: [listing, ...steps, ...switchedOff] };
}

function settings(release: Release): Script {
  const names = new Set([release, '4.4' as const].flatMap((each) => [...releaseTable(each).topicSettings.keys()]));
  const resource = { resourceType: 2, resourceName: '@t' };
  const configurationKeys = [...releaseTable(release).brokerSettings.keys()].filter(
    (name) => !SET_DIFFERENTLY.test(name),
  );
  const validations = (name: string, value: string): RequestStep[] => {
    const configs = [{ name, value }];
    const topics = [{ name: '@new', numPartitions: 1, replicationFactor: 1, configs }];
    return [
      ask(`${name}=${value}`, 'CreateTopics', { topics, timeoutMs: 30_000, validateOnly: true }, { version: 4 }),
      ask(`${name}=${value}`, 'AlterConfigs', { resources: [{ ...resource, configs }], validateOnly: true }),
    ];
  };
  return {
    name: 'emulated-configs',
    steps: [
      createTopic('@t'),
      ask(
        'defaults',
        'DescribeConfigs',
        { resources: [{ ...resource, configurationKeys: null }], includeSynonyms: true },
        { unordered: ['results.*.configs'] },
      ),
      ask(
        '',
        'Metadata',
        { topics: [{ name: '@t' }, { name: '@none' }], allowAutoTopicCreation: false },
        { version: 11, unordered: ['topics'] },
      ),
      ask(
        'broker defaults',
        'DescribeConfigs',
        { resources: [{ resourceType: 4, resourceName: '1', configurationKeys }], includeSynonyms: true },
        { unordered: ['results.*.configs'] },
      ),
      ...[...names].flatMap((name) =>
        ['-2', '-1', '0', '1', '13', '14', 'false', ''].flatMap((value) => validations(name, value)),
      ),
    ],
  };
}

function limits(release: Release): Script {
  const configs = Object.entries({
    'message.timestamp.type': 'CreateTime',
    'message.timestamp.difference.max.ms': '60000',
    'message.timestamp.before.max.ms': '60000',
    'message.timestamp.after.max.ms': '60000',
    'message.downconversion.enable': 'false',
    'segment.bytes': '14',
  }).filter(([name]) => releaseTable(release).topicSettings.has(name));
  return {
    name: 'emulated-limits',
    steps: configs.flatMap(([name, value], index) => [
      createTopic(`@${index}`, { configs: { [name]: value } }),
      // The latest time comes first, so that the segment does not roll.
      ...[YEAR_2100, RECORD_TIMESTAMP, -1].map((firstTimestamp) =>
        ask(`${name}, at ${firstTimestamp}`, 'Produce', appending(`@${index}`, '', 0, batch({ firstTimestamp })), {
          version: 9,
        }),
      ),
      ...[1, 3, 4].map((version) =>
        ask(name, 'Fetch', fetching([reading(`@${index}`, '', { fetchOffset: 0 })]), { version }),
      ),
    ]),
  };
}

/** The second timestamp rolls the segment. */
const rolled: Script = {
  name: 'emulated-roll',
  steps: [
    createTopic('@t'),
    ...produce('@t', 0, batch(), batch({ firstTimestamp: YEAR_2100 })),
    ask(
      'segments',
      'ListOffsets',
      { replicaId: -1, topics: [{ name: '@t', partitions: [{ timestamp: -1, maxNumOffsets: 9 }] }] },
      { version: 0 },
    ),
    ask('both segments', 'Fetch', fetching([reading('@t', '$tId', { fetchOffset: 0 })])),
  ],
};

export function emulationScripts(release: Release): Script[] {
  return [refusals(release), settings(release), limits(release), adapted(rolled, release)];
}
