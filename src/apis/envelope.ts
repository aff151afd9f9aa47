/**
 * Envelope, key 58, version 0 (KIP-590), on the controller listener: carries a client request that a broker forwards.
 *
 * The response to the embedded request is returned unchanged, including any error other than NOT_CONTROLLER.
 * Errors: The Envelope fails with NOT_CONTROLLER if this controller is not active or the embedded request fails with
 * that error. The broker then retries on the next controller. The Envelope fails with INVALID_REQUEST if the client
 * address is invalid, or if the embedded request cannot be decoded or may not be forwarded. The other errors are
 * UNSUPPORTED_VERSION, CLUSTER_AUTHORIZATION_FAILED and PRINCIPAL_DESERIALIZATION_FAILURE.
 */

import { decode } from '../wire/codec.ts';
import type { ConnectionContext } from '../wire/connection-context.ts';
import { type ErrorName, errorCode, KafkaError } from '../wire/errors.ts';
import { defaultPrincipalData } from '../wire/schema/default-principal-data.ts';
import { envelopeRequest, envelopeResponse } from '../wire/schema/envelope.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';

export interface EnvelopeServices {
  readonly isActiveController: () => boolean;
  /** Returns the response to the embedded request, or the error that prevented a response. */
  readonly serveForwarded: (frame: Buffer, connection: ConnectionContext) => Promise<Buffer | ErrorName>;
}

export function envelopeHandler(services: EnvelopeServices): Handler<typeof envelopeRequest, typeof envelopeResponse> {
  return {
    request: envelopeRequest,
    response: envelopeResponse,
    access: [onCluster('CLUSTER_ACTION')],
    async handle({ requestData, requestPrincipal, clientHostAddress }, { connection }) {
      if (!services.isActiveController()) throw new KafkaError('NOT_CONTROLLER');
      const client: ConnectionContext = {
        ...connection,
        ...identityOf(requestPrincipal),
        clientAddress: addressOf(clientHostAddress),
        isForwarded: true,
      };
      const responseData = await services.serveForwarded(requestData, client);
      if (!Buffer.isBuffer(responseData)) throw new KafkaError(responseData);
      return { responseData };
    },
    failed: (_request, error) => ({ errorCode: errorCode(error) }),
  };
}

const VERSION_BYTES = 2;
const IPV4_BYTES = 4;
const IPV6_BYTES = 16;

/**
 * Decodes a serialized principal. Returns the principal in the form `User:alice`, and whether the client logged in with
 * a delegation token.
 */
function identityOf(bytes: Buffer | null): { readonly principal: string; readonly isTokenAuthenticated: boolean } {
  try {
    if (bytes === null) throw new Error('the envelope has no principal');
    const data = decode(defaultPrincipalData, bytes.readInt16BE(0), bytes.subarray(VERSION_BYTES));
    return { principal: `${data.type}:${data.name}`, isTokenAuthenticated: data.tokenAuthenticated };
  } catch {
    throw new KafkaError('PRINCIPAL_DESERIALIZATION_FAILURE');
  }
}

/**
 * Decodes the client's address. ACLs can apply to specific hosts, so the forwarding broker's address must never be used
 * as a fallback.
 */
function addressOf(bytes: Buffer): string {
  if (bytes.length === IPV4_BYTES) return bytes.join('.');
  if (bytes.length !== IPV6_BYTES) throw new KafkaError('INVALID_REQUEST');
  return Array.from({ length: IPV6_BYTES / 2 }, (_, i) => bytes.readUInt16BE(2 * i).toString(16)).join(':');
}
