/** Lets the client reach a quorum's controllers in place of brokers, for `--bootstrap-controller` (KIP-919). */
import type { Brokers, Sender } from '../../toolkit/client/cluster-client.ts';
import { assertSuccess, requestError } from '../../toolkit/client/request-errors.ts';
import { errorName } from '../../wire/errors.ts';
import type { Answer, Exchange, SendOptions } from '../../wire/node-client.ts';
import { describeClusterRequest, describeClusterResponse } from '../../wire/schema/describe-cluster.ts';
import { metadataRequest, type metadataResponse } from '../../wire/schema/metadata.ts';
import type { MessageSchema } from '../../wire/schema.ts';

const CONTROLLER_ENDPOINT = 2;
const ACTION = 'find the active controller';

/** A request for any broker goes to the active controller, because the other controllers forward nothing. */
export function throughControllers(nodes: Brokers): Brokers {
  const toActive = (given: Sender): Sender => ({
    async send<Req extends MessageSchema, Res extends MessageSchema>(
      exchange: Exchange<Req, Res>,
      options: SendOptions<Req>,
    ): Promise<Answer<Res>> {
      const { brokers, controllerId } = (await quorumMetadata(given)).body;
      const address = brokers.find(({ nodeId }) => nodeId === controllerId);
      if (address === undefined) throw requestError(ACTION, 'NOT_CONTROLLER');
      const active = nodes.at(address);
      if (exchange.request.name !== metadataRequest.name) return active.send(exchange, options);
      return (await quorumMetadata(active)) as unknown as Answer<Res>;
    },
  });
  return { bootstrap: (known) => nodes.bootstrap(known).map(toActive), at: (address) => nodes.at(address) };
}

/** A controller does not serve Metadata. This substitute lists the controllers as brokers, and no topics. */
async function quorumMetadata(controller: Sender): Promise<Answer<typeof metadataResponse>> {
  const response = await controller.send(
    { request: describeClusterRequest, response: describeClusterResponse },
    { versions: { min: 1, max: 2 }, body: { endpointType: CONTROLLER_ENDPOINT } },
  );
  const { body } = response;
  if (errorName(body.errorCode) === 'MISMATCHED_ENDPOINT_TYPE') {
    const advice = "This is a broker's address. Give it with --bootstrap-server, or use a controller listener's port.";
    throw requestError(ACTION, 'MISMATCHED_ENDPOINT_TYPE', advice);
  }
  assertSuccess(ACTION, body);
  const brokers = body.brokers.map((each) => ({ ...each, nodeId: each.brokerId }));
  return { ...response, body: { ...body, brokers, topics: [] } };
}
