/** The processing graph of a Streams application, which a member uploads so that tools can print it. */
import type { StreamsGroupTopologyDescriptionUpdateRequest } from '../../../../wire/schema/streams-group-topology-description-update.ts';

export type TopologyDescription = StreamsGroupTopologyDescriptionUpdateRequest['topologyDescription'];
type Node = TopologyDescription['globalStores'][number]['source'];

const SOURCE = 1;
const PROCESSOR = 2;
const SINK = 3;

export function nodesOf({ subtopologies, globalStores }: TopologyDescription): Node[] {
  return [
    ...subtopologies.flatMap((each) => each.nodes),
    ...globalStores.flatMap((each) => [each.source, each.processor]),
  ];
}

/** Returns the message for INVALID_REQUEST, or null if the description is valid. */
export function descriptionProblem(description: TopologyDescription): string | null {
  const { globalStores } = description;
  const unknown = nodesOf(description).find(({ nodeType }) => nodeType < SOURCE || nodeType > SINK);
  if (unknown !== undefined) {
    return `Node ${unknown.name} has the type ${unknown.nodeType}. Use 1 for a source, 2 for a processor or 3 for a sink.`;
  }
  if (globalStores.some(({ source, processor }) => source.nodeType !== SOURCE || processor.nodeType !== PROCESSOR)) {
    return 'The nodes of a global store have the wrong types. Give its source the type 1 and its processor the type 2.';
  }
  return null;
}

/** Drops duplicate names, and the fields that do not apply to a node's type. */
export function normalizedDescription({ subtopologies, globalStores }: TopologyDescription): TopologyDescription {
  return {
    subtopologies: subtopologies.map(({ subtopologyId, nodes }) => ({
      subtopologyId,
      nodes: nodes.map(normalizedNode),
    })),
    globalStores: globalStores.map(({ source, processor }) => ({
      source: normalizedNode(source),
      processor: normalizedNode(processor),
    })),
  };
}

function normalizedNode({ name, nodeType, sourceTopics, sinkTopic, stores, successors }: Node): Node {
  return {
    name,
    nodeType,
    sourceTopics: nodeType === SOURCE ? [...new Set(sourceTopics)] : [],
    stores: nodeType === PROCESSOR ? [...new Set(stores)] : [],
    sinkTopic: nodeType === SINK ? sinkTopic : null,
    successors: [...new Set(successors)],
  };
}
