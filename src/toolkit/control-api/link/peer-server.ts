/**
 * Serves the private API of peer-protocol.ts. It works only on the inter-broker listener, and only if that listener
 * serves the HTTP API. If it serves only the schema registry, only the registry's steps work. A caller can act as any
 * principal, so ClusterAction is not enough. It also needs Alter on the cluster, with which it could already grant
 * itself any ACL.
 */

import { onCluster } from '../../../apis/pipeline/access.ts';
import { type Api, apiOf } from '../../../apis/pipeline/dispatch.ts';
import { NodeUnavailableError } from '../../../wire/node-client.ts';
import type { InputOf, ValueOf } from '../../../wire/schema.ts';
import { TestkitError } from '../../public/errors.ts';
import { adviceNodeOperations } from '../advice/operations.ts';
import { addBoundaries } from '../boundaries.ts';
import { insightNodeOperations } from '../broker-insight.ts';
import { browseNodeOperations } from '../browse/last-writes.ts';
import { chaosNodeOperations } from '../chaos/operations.ts';
import { connectedClientNodeOperations } from '../clients/operations.ts';
import { clusterNodeOperations } from '../cluster/operations.ts';
import { eventNodeOperations } from '../events/operations.ts';
import { explainNodeOperations } from '../explain/operations.ts';
import { faultNodeOperations } from '../faults/operations.ts';
import { loginNodeOperations } from '../logins/operations.ts';
import { registryNodeOperations } from '../registry/leader-service.ts';
import { reportNodeOperations } from '../report/operations.ts';
import { resetNodeOperations } from '../reset/operations.ts';
import { timeNodeOperations } from '../time/operations.ts';
import type { NodeOperations, TestkitNode } from './cluster-links.ts';
import { localLink } from './linked-cluster.ts';
import { jsonBytes, KAFKA_REQUEST, linkRequest, linkResponse, NO_FRAME } from './peer-protocol.ts';

type Response = InputOf<typeof linkResponse>;

/** The features that load on first use come last, so that finding any other step does not load them. */
function* nodeOperations(): Generator<NodeOperations[number]> {
  yield* clusterNodeOperations;
  yield* faultNodeOperations;
  yield* timeNodeOperations;
  yield* loginNodeOperations;
  yield* resetNodeOperations;
  yield* eventNodeOperations;
  yield* reportNodeOperations;
  yield* connectedClientNodeOperations;
  yield* registryNodeOperations;
  yield addBoundaries;
  yield* insightNodeOperations();
  yield* browseNodeOperations();
  yield* chaosNodeOperations();
  yield* adviceNodeOperations();
  yield* explainNodeOperations();
}

export function linkApi(node: TestkitNode): Api {
  const { config, nodeId } = node;
  return apiOf({
    request: linkRequest,
    response: linkResponse,
    access: [onCluster('CLUSTER_ACTION'), onCluster('ALTER')],
    exemptFromQuota: true,
    async handle(request, { connection: { listenerName } }) {
      const isOfRegistry = () => registryNodeOperations.some(({ name }) => name === request.operation);
      const isServed = config.httpListenerNames.has(listenerName) || (config.registry.isExplicit && isOfRegistry());
      if (listenerName !== config.interBrokerListenerName || !isServed) {
        const [service, flag] = isOfRegistry() ? ['schema registry', '--registry'] : ['control API', '--http'];
        const message = `Broker ${nodeId} does not serve the ${service} to other brokers. Start it with ${flag}.`;
        return failure(new TestkitError('OTTLA_NOT_ENABLED', message));
      }
      try {
        return await serve(node, request);
      } catch (error) {
        if (error instanceof NodeUnavailableError) return failure(new TestkitError('OTTLA_UNREACHABLE', error.message));
        if (error instanceof TestkitError) return failure(error);
        throw error;
      }
    },
    failed: (_request, error, message) =>
      failure(
        new TestkitError('OTTLA_REQUEST_FAILED', `Broker ${nodeId} refused another broker's call: ${message ?? error}`),
      ),
  });
}

async function serve(
  node: TestkitNode,
  { operation: name, json, frame }: ValueOf<typeof linkRequest>,
): Promise<Response> {
  const args = parsed(json);
  const link = localLink(node);
  if (name === KAFKA_REQUEST) return { code: '', json: jsonBytes(null), frame: await link.request(frame, args) };
  return { code: '', json: jsonBytes(await link.call(operationNamed(node, name), args)), frame: NO_FRAME };
}

export function operationNamed(node: TestkitNode, name: string): NodeOperations[number] {
  for (const operation of nodeOperations()) if (operation.name === name) return operation;
  throw new TestkitError(
    'OTTLA_REQUEST_FAILED',
    `Broker ${node.nodeId} runs another version of Ottla. Upgrade all brokers.`,
  );
}

/** The sender is a broker, so the arguments have the type that the operation expects. */
function parsed(json: Buffer): never {
  try {
    return JSON.parse(json.toString()) as never;
  } catch {
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', 'The arguments of the call are not JSON.');
  }
}

function failure({ code, message, kafkaError }: TestkitError): Response {
  return { code, json: jsonBytes({ message, kafkaError }), frame: NO_FRAME };
}
