import { array, field, int8, int16, int32, message, string, struct, type ValueOf } from '../schema.ts';

const streamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode = struct(
  'TopologyDescriptionNode',
  {
    name: field(string, '0+'),
    nodeType: field(int8, '0+'),
    sourceTopics: field(array(string), '0+', { entityType: 'topicName' }),
    sinkTopic: field(string, '0+', { nullable: '0+', default: null, entityType: 'topicName' }),
    stores: field(array(string), '0+'),
    successors: field(array(string), '0+'),
  },
  '0+',
);

const streamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology = struct(
  'TopologyDescriptionSubtopology',
  {
    subtopologyId: field(string, '0+'),
    nodes: field(array(streamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode), '0+'),
  },
  '0+',
);

const streamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore = struct(
  'TopologyDescriptionGlobalStore',
  {
    source: field(streamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode, '0+'),
    processor: field(streamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionNode, '0+'),
  },
  '0+',
);

const streamsGroupTopologyDescriptionUpdateRequestTopologyDescription = struct(
  'TopologyDescription',
  {
    subtopologies: field(array(streamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionSubtopology), '0+'),
    globalStores: field(array(streamsGroupTopologyDescriptionUpdateRequestTopologyDescriptionGlobalStore), '0+'),
  },
  '0+',
);

export const streamsGroupTopologyDescriptionUpdateRequest = message({
  name: 'StreamsGroupTopologyDescriptionUpdateRequest',
  kind: 'request',
  apiKey: 93,
  listeners: ['broker'],
  versions: '0',
  flexibleVersions: '0+',
  fields: () => ({
    groupId: field(string, '0+', { entityType: 'groupId' }),
    memberId: field(string, '0+'),
    topologyEpoch: field(int32, '0+'),
    topologyDescription: field(streamsGroupTopologyDescriptionUpdateRequestTopologyDescription, '0+'),
  }),
});

export type StreamsGroupTopologyDescriptionUpdateRequest = ValueOf<typeof streamsGroupTopologyDescriptionUpdateRequest>;

export const streamsGroupTopologyDescriptionUpdateResponse = message({
  name: 'StreamsGroupTopologyDescriptionUpdateResponse',
  kind: 'response',
  apiKey: 93,
  versions: '0',
  flexibleVersions: '0+',
  fields: () => ({
    throttleTimeMs: field(int32, '0+'),
    errorCode: field(int16, '0+'),
    errorMessage: field(string, '0+', { nullable: '0+', default: null }),
  }),
});

export type StreamsGroupTopologyDescriptionUpdateResponse = ValueOf<
  typeof streamsGroupTopologyDescriptionUpdateResponse
>;
