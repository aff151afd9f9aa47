import {
  array,
  bool,
  field,
  int8,
  int16,
  int32,
  int64,
  message,
  string,
  struct,
  uint16,
  type ValueOf,
} from '../schema.ts';

export const streamsGroupDescribeRequest = message({
  name: 'StreamsGroupDescribeRequest',
  kind: 'request',
  apiKey: 89,
  listeners: ['broker'],
  versions: '0-1',
  flexibleVersions: '0+',
  fields: () => ({
    groupIds: field(array(string), '0+', { entityType: 'groupId' }),
    includeAuthorizedOperations: field(bool, '0+'),
    includeTopologyDescription: field(bool, '1+', { default: false }),
  }),
});

export type StreamsGroupDescribeRequest = ValueOf<typeof streamsGroupDescribeRequest>;

const streamsGroupDescribeResponseEndpoint = struct(
  'Endpoint',
  {
    host: field(string, '0+'),
    port: field(uint16, '0+'),
  },
  '0+',
);

const streamsGroupDescribeResponseTaskOffset = struct(
  'TaskOffset',
  {
    subtopologyId: field(string, '0+'),
    partition: field(int32, '0+'),
    offset: field(int64, '0+'),
  },
  '0+',
);

const streamsGroupDescribeResponseTaskIds = struct(
  'TaskIds',
  {
    subtopologyId: field(string, '0+'),
    partitions: field(array(int32), '0+'),
  },
  '0+',
);

const streamsGroupDescribeResponseAssignment = struct(
  'Assignment',
  {
    activeTasks: field(array(streamsGroupDescribeResponseTaskIds), '0+'),
    standbyTasks: field(array(streamsGroupDescribeResponseTaskIds), '0+'),
    warmupTasks: field(array(streamsGroupDescribeResponseTaskIds), '0+'),
  },
  '0+',
);

const streamsGroupDescribeResponseKeyValue = struct(
  'KeyValue',
  {
    key: field(string, '0+'),
    value: field(string, '0+'),
  },
  '0+',
);

const streamsGroupDescribeResponseTopicInfo = struct(
  'TopicInfo',
  {
    name: field(string, '0+', { entityType: 'topicName' }),
    partitions: field(int32, '0+'),
    replicationFactor: field(int16, '0+'),
    topicConfigs: field(array(streamsGroupDescribeResponseKeyValue), '0+'),
  },
  '0+',
);

const streamsGroupDescribeResponseTopologyDescriptionNode = struct(
  'TopologyDescriptionNode',
  {
    name: field(string, '1+'),
    nodeType: field(int8, '1+'),
    sourceTopics: field(array(string), '1+', { entityType: 'topicName' }),
    sinkTopic: field(string, '1+', { nullable: '1+', default: null, entityType: 'topicName' }),
    stores: field(array(string), '1+'),
    successors: field(array(string), '1+'),
  },
  '1+',
);

const streamsGroupDescribeResponseTopologyDescriptionSubtopology = struct(
  'TopologyDescriptionSubtopology',
  {
    subtopologyId: field(string, '1+'),
    nodes: field(array(streamsGroupDescribeResponseTopologyDescriptionNode), '1+'),
  },
  '1+',
);

const streamsGroupDescribeResponseTopologyDescriptionGlobalStore = struct(
  'TopologyDescriptionGlobalStore',
  {
    source: field(streamsGroupDescribeResponseTopologyDescriptionNode, '1+'),
    processor: field(streamsGroupDescribeResponseTopologyDescriptionNode, '1+'),
  },
  '1+',
);

const streamsGroupDescribeResponseTopologyDescription = struct(
  'TopologyDescription',
  {
    subtopologies: field(array(streamsGroupDescribeResponseTopologyDescriptionSubtopology), '1+'),
    globalStores: field(array(streamsGroupDescribeResponseTopologyDescriptionGlobalStore), '1+'),
  },
  '1+',
);

export const streamsGroupDescribeResponse = message({
  name: 'StreamsGroupDescribeResponse',
  kind: 'response',
  apiKey: 89,
  versions: '0-1',
  flexibleVersions: '0+',
  fields: () => ({
    throttleTimeMs: field(int32, '0+'),
    groups: field(
      array(
        struct('DescribedGroup', {
          errorCode: field(int16, '0+'),
          errorMessage: field(string, '0+', { nullable: '0+', default: null }),
          groupId: field(string, '0+', { entityType: 'groupId' }),
          groupState: field(string, '0+'),
          groupEpoch: field(int32, '0+'),
          assignmentEpoch: field(int32, '0+'),
          topology: field(
            struct('Topology', {
              epoch: field(int32, '0+'),
              subtopologies: field(
                array(
                  struct('Subtopology', {
                    subtopologyId: field(string, '0+'),
                    sourceTopics: field(array(string), '0+', { entityType: 'topicName' }),
                    repartitionSinkTopics: field(array(string), '0+', { entityType: 'topicName' }),
                    stateChangelogTopics: field(array(streamsGroupDescribeResponseTopicInfo), '0+'),
                    repartitionSourceTopics: field(array(streamsGroupDescribeResponseTopicInfo), '0+'),
                  }),
                ),
                '0+',
                { nullable: '0+', default: null },
              ),
            }),
            '0+',
            { nullable: '0+', default: null },
          ),
          members: field(
            array(
              struct('Member', {
                memberId: field(string, '0+'),
                memberEpoch: field(int32, '0+'),
                instanceId: field(string, '0+', { nullable: '0+', default: null }),
                rackId: field(string, '0+', { nullable: '0+', default: null }),
                clientId: field(string, '0+'),
                clientHost: field(string, '0+'),
                topologyEpoch: field(int32, '0+'),
                processId: field(string, '0+'),
                userEndpoint: field(streamsGroupDescribeResponseEndpoint, '0+', { nullable: '0+', default: null }),
                clientTags: field(array(streamsGroupDescribeResponseKeyValue), '0+'),
                taskOffsets: field(array(streamsGroupDescribeResponseTaskOffset), '0+'),
                taskEndOffsets: field(array(streamsGroupDescribeResponseTaskOffset), '0+'),
                assignment: field(streamsGroupDescribeResponseAssignment, '0+'),
                targetAssignment: field(streamsGroupDescribeResponseAssignment, '0+'),
                isClassic: field(bool, '0+'),
              }),
            ),
            '0+',
          ),
          authorizedOperations: field(int32, '0+', { default: -2147483648 }),
          topologyDescription: field(streamsGroupDescribeResponseTopologyDescription, '1+', {
            nullable: '1+',
            default: null,
          }),
          topologyDescriptionStatus: field(int8, '1+', { default: 0 }),
          assignorName: field(string, '1+', { nullable: '1+', default: null, ignorable: true }),
        }),
      ),
      '0+',
    ),
  }),
});

export type StreamsGroupDescribeResponse = ValueOf<typeof streamsGroupDescribeResponse>;
