// How the topology of a streams group is resolved, and StreamsGroupDescribe. The brokers have no topology description plugin; the
// tools suite compares them with one.

import { ask, createTopic, eachVersion, type RequestStep, type Script, type Step } from '../script.ts';

const GROUP_RESOURCE = 32;

const named = (...names: string[]) => names.map((name) => ({ name }));
const together = (sourceTopics: number[], repartitionSourceTopics: number[] = []) => ({
  copartitionGroups: [{ sourceTopics, repartitionSourceTopics }],
});

/** The subtopologies get their positions as ids, unless they have their own. */
function joining(groupId: string, subtopologies: readonly object[], more: object = {}) {
  return {
    groupId,
    memberId: 'a',
    memberEpoch: 0,
    rebalanceTimeoutMs: 60_000,
    processId: 'process-a',
    activeTasks: [],
    standbyTasks: [],
    warmupTasks: [],
    topology: { epoch: 0, subtopologies: subtopologies.map((each, at) => ({ subtopologyId: `${at}`, ...each })) },
    ...more,
  };
}

const join = (groupId: string, subtopologies: readonly object[], step: Partial<RequestStep> = {}): RequestStep =>
  ask(groupId, 'StreamsGroupHeartbeat', joining(groupId, subtopologies), step);

const describe = (groupId: string): RequestStep => ask(groupId, 'StreamsGroupDescribe', { groupIds: [groupId] });

/**
 * One group makes the broker create the internal topics, which takes an unpredictable number of epochs. A second group with the same
 * topology is then ready at once, and its description shows the partition counts.
 */
function resolve(groupId: string, subtopologies: readonly object[]): Step[] {
  return [
    join(`${groupId}-creator`, subtopologies, { setup: true, until: { path: 'status.length', is: 0 } }),
    // The second group may belong to a coordinator shard that has not seen the new topics yet.
    { settled: true },
    join(groupId, subtopologies, { unordered: ['activeTasks'] }),
    // Apache Kafka describes the resolved counts only after a second heartbeat, and only once it has written another record.
    ask('', 'StreamsGroupHeartbeat', joining(groupId, subtopologies, { rackId: 'moved' }), { setup: true }),
    describe(groupId),
  ];
}

/** Sets up two source topics, and lets every group that the steps join assign its tasks without a delay. */
function prepared(steps: readonly Step[]): Step[] {
  const joins = steps.filter((step) => 'api' in step && step.api === 'StreamsGroupHeartbeat') as RequestStep[];
  const configs = ['initial.rebalance.delay.ms', 'assignment.interval.ms'].map((name) => ({
    name: `streams.${name}`,
    value: '0',
  }));
  const resources = [...new Set(joins.map(({ body }) => body!['groupId']))].map((resourceName) => ({
    resourceType: GROUP_RESOURCE,
    resourceName,
    configs,
  }));
  return [ask('', 'IncrementalAlterConfigs', { resources }, { setup: true }), { settled: true }, ...sources, ...steps];
}

const sources: readonly Step[] = [
  createTopic('@two', { partitions: 2 }),
  createTopic('@three', { partitions: 3 }),
  { ready: '@two' },
  { ready: '@three' },
];

const counts: Script = {
  name: 'streams-partition-counts',
  steps: prepared([
    ...resolve('@chain', [
      { repartitionSourceTopics: named('@second'), stateChangelogTopics: named('@store-b', '@store-a') },
      { repartitionSourceTopics: named('@first'), repartitionSinkTopics: ['@second'] },
      { sourceTopics: ['@two', '@three'], repartitionSinkTopics: ['@first'] },
    ]),
    ...resolve('@two-writers', [
      { subtopologyId: '1', sourceTopics: ['@two'], repartitionSinkTopics: ['@shared'] },
      { subtopologyId: '11', sourceTopics: ['@three'], repartitionSinkTopics: ['@shared'] },
      { repartitionSourceTopics: named('@shared') },
    ]),
    ...resolve('@input-not-yet-known', [
      { sourceTopics: ['@two'], repartitionSourceTopics: named('@late'), repartitionSinkTopics: ['@early'] },
      { sourceTopics: ['@three'], repartitionSinkTopics: ['@late'] },
      { repartitionSourceTopics: named('@early') },
    ]),
    ...resolve('@join', [
      { sourceTopics: ['@three'], repartitionSinkTopics: ['@rekeyed'] },
      { sourceTopics: ['@two'], repartitionSourceTopics: named('@rekeyed'), ...together([0], [0]) },
    ]),
    ...resolve('@specified-elsewhere', [
      { sourceTopics: ['@two'], repartitionSinkTopics: ['@left', '@right', '@one'] },
      { repartitionSourceTopics: named('@left', '@right'), ...together([], [0, 1]) },
      {
        repartitionSourceTopics: [
          { name: '@one', partitions: 1, replicationFactor: 1, topicConfigs: [{ key: 'retention.ms', value: '1234' }] },
        ],
      },
    ]),
    ask('the configs of an internal topic', 'DescribeConfigs', {
      resources: [{ resourceType: 2, resourceName: '@one', configurationKeys: ['retention.ms'] }],
    }),
  ]),
};

const reading = { sourceTopics: ['@two'] };

const unusable: Script = {
  name: 'streams-unusable-topologies',
  steps: prepared([
    join('@no-source', [{ sourceTopics: ['@two', '@absent'], stateChangelogTopics: named('@store') }]),
    describe('@no-source'),
    join('@unequal-sources', [{ sourceTopics: ['@two', '@three'], ...together([0, 1]) }]),
    join('@unequal-specified', [
      { ...reading, repartitionSourceTopics: [{ name: '@five', partitions: 5 }], ...together([0], [0]) },
    ]),
    join('@unequal-existing', [{ ...reading, stateChangelogTopics: named('@three') }]),
    describe('@unequal-existing'),
    join('@cycle', [{ repartitionSourceTopics: named('@loop'), repartitionSinkTopics: ['@loop'] }]),
    join('@no-writer', [{ ...reading, repartitionSourceTopics: named('@orphan') }]),
    join('@no-input', [{}]),
    describe('@no-input'),
    join('@sized-changelog', [{ ...reading, stateChangelogTopics: [{ name: '@store', partitions: 2 }] }]),
    join('@pattern', [{ sourceTopicRegex: ['.*'] }]),
    join('@reserved', [{ sourceTopics: ['__consumer_offsets'] }]),
    join('@illegal-name', [{ ...reading, repartitionSinkTopics: ['a/b'] }]),
    join('@nothing', []),
    join('@malformed-index', [{ ...reading, ...together([4]) }]),
    join('@malformed-same-ids', [reading, { ...reading, subtopologyId: '0' }]),
    join('@malformed-negative', [{ repartitionSourceTopics: [{ name: '@minus', partitions: -2 }] }]),
    join('@uncreatable', [{ ...reading, stateChangelogTopics: [{ name: '@wide', replicationFactor: 50 }] }]),
    describe('@uncreatable'),
  ]),
};

const offsets = (...partitions: number[]) =>
  partitions.map((partition) => ({ subtopologyId: '0', partition, offset: 10 + partition }));

const described: Script = {
  name: 'streams-group-describe',
  steps: prepared([
    ask(
      'joins',
      'StreamsGroupHeartbeat',
      joining('@group', [{ sourceTopics: ['@two', '@three'] }], {
        rackId: 'rack',
        userEndpoint: { host: 'host', port: 7 },
        clientTags: [{ key: 'zone', value: 'a' }],
        taskOffsets: offsets(2, 0),
        taskEndOffsets: offsets(1),
      }),
      { unordered: ['partitionsByUserEndpoint.0.activePartitions'] },
    ),
    ask('a consumer group', 'ConsumerGroupHeartbeat', {
      groupId: '@consumers',
      memberId: 'a',
      memberEpoch: 0,
      rebalanceTimeoutMs: 60_000,
      subscribedTopicNames: [],
      topicPartitions: [],
    }),
    ...eachVersion('StreamsGroupDescribe', () => ({
      name: 'several, with everything',
      body: {
        groupIds: ['@group', '@missing', ''],
        includeAuthorizedOperations: true,
        includeTopologyDescription: true,
      },
      unordered: ['groups'],
    })),
    describe('@consumers'),
    ask('none', 'StreamsGroupDescribe', { groupIds: [] }),
    ask('without a plugin', 'StreamsGroupTopologyDescriptionUpdate', { groupId: '@group', memberId: 'a' }),
    ask('without a plugin or ids', 'StreamsGroupTopologyDescriptionUpdate', {}),
    ask('leaves', 'StreamsGroupHeartbeat', { groupId: '@group', memberId: 'a', memberEpoch: -1 }),
    describe('@group'),
  ]),
};

export const streamsTopologyScripts: readonly Script[] = [counts, unusable, described];
