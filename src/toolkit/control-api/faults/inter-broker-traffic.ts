/** Recognises the requests that brokers send to each other, which faults and resets must not affect. */
import type { RequestContext } from '../../../apis/handler.ts';
import { isOttlaBroker } from '../../../base/client-traits.ts';
import { addPartitionsToTxnRequest } from '../../../wire/schema/add-partitions-to-txn.ts';
import { apiVersionsRequest } from '../../../wire/schema/api-versions.ts';
import { type FetchRequest, fetchRequest } from '../../../wire/schema/fetch.ts';
import { writeTxnMarkersRequest } from '../../../wire/schema/write-txn-markers.ts';
import type { MessageSchema, ValueOf } from '../../../wire/schema.ts';
import { LINK_API_KEY } from '../link/peer-protocol.ts';

const FIRST_VERIFICATION_VERSION = 4;
/** InitializeShareGroupState to ReadShareGroupStateSummary, which brokers send to the share coordinator. */
const SHARE_STATE_API_KEYS = { min: 83, max: 87 };

/**
 * A request counts if the protocol reserves it for brokers, or if its connection belongs to an Ottla broker. Such a
 * connection has both Ottla's software name (KIP-511) and a broker's client ID. Neither is enough alone: Ottla's CLI
 * has the same software name, and an application may have any client ID. The replica ID of ListOffsets and
 * OffsetForLeaderEpoch is ignored, because some clients leave it at 0.
 */
export function isInterBrokerTraffic(schema: MessageSchema, request: unknown, context: RequestContext): boolean {
  const apiKey = schema.apiKey ?? -1;
  if (apiKey >= SHARE_STATE_API_KEYS.min && apiKey <= SHARE_STATE_API_KEYS.max) return true;
  let softwareName = context.connection.clientSoftwareName;
  switch (apiKey) {
    case LINK_API_KEY:
    case writeTxnMarkersRequest.apiKey:
      return true;
    case addPartitionsToTxnRequest.apiKey:
      return context.apiVersion >= FIRST_VERIFICATION_VERSION;
    case fetchRequest.apiKey: {
      const { replicaId, replicaState } = request as FetchRequest;
      if (replicaId >= 0 || replicaState.replicaId >= 0) return true;
      break;
    }
    case apiVersionsRequest.apiKey:
      softwareName = (request as ValueOf<typeof apiVersionsRequest>).clientSoftwareName;
  }
  return isOttlaBroker(softwareName, context.clientId);
}
