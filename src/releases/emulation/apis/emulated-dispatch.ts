/** The entry module for the APIs of an emulated release. It chooses, for each request, between them and Ottla's own. */
import { createDispatch, type DispatchOptions } from '../../../apis/pipeline/dispatch.ts';
import { decodeFrom } from '../../../wire/codec.ts';
import type { ConnectionContext } from '../../../wire/connection-context.ts';
import { readRequestHeader } from '../../../wire/message-framing.ts';
import { Reader } from '../../../wire/reader.ts';
import { apiVersionsRequest } from '../../../wire/schema/api-versions.ts';
import { requestHeader } from '../../../wire/schema/request-header.ts';
import type { Release } from '../tables/releases.ts';
import { type EmulationServices, emulatedTable } from './emulated-table.ts';
import { unavailableEvent } from './unavailable-events.ts';

type Dispatch = ReturnType<typeof createDispatch>;
type NodeTest = (softwareName: string, clientId: string | null) => boolean;

/** The API key and the version. */
const PREFIX_BYTES = 4;
/** The ApiVersions request of a node is much smaller. A larger one is not decoded twice. */
const NODE_GREETING_BYTES_MAX = 512;
/** Later versions of the header only add fields after the client ID. */
const HEADER_VERSION = 1;

/**
 * Ottla's nodes replicate with current versions, and may share the clients' listener. `isOwnNode` recognises them by
 * their ApiVersions request. That grants no permission, so a client gains nothing by imitating one.
 */
export function emulatedDispatch(
  release: Release,
  options: DispatchOptions,
  services: EmulationServices & { readonly isOwnNode: NodeTest },
): Dispatch {
  const table = emulatedTable(release, options.table, services);
  const [native, emulated] = [createDispatch(options), createDispatch({ ...options, table })];
  const ownNodes = new WeakSet<ConnectionContext>();
  return (frame, connection) => {
    if (ownNodes.has(connection) || frame.length < PREFIX_BYTES) return native(frame, connection);
    const [apiKey, apiVersion] = [frame.readInt16BE(0), frame.readInt16BE(2)];
    if (apiKey === apiVersionsRequest.apiKey) {
      if (!isFromOwnNode(frame, apiVersion, services.isOwnNode)) return emulated(frame, connection);
      ownNodes.add(connection);
      return native(frame, connection);
    }
    const apiName = options.table.get(apiKey)?.name;
    if (apiName === undefined || apiVersion <= (table.get(apiKey)?.versions.max ?? -1))
      return emulated(frame, connection);
    if (connection.loginPhase === undefined) {
      const client = { connection, clientId: clientIdOf(frame) };
      const event = unavailableEvent(release, { apiKey, apiName, apiVersion, client });
      if (event !== null) services.events.report(event);
    }
    connection.requestTimes = null;
    return { close: `${apiName} version ${apiVersion} does not exist in the emulated Apache Kafka ${release}` };
  };
}

function isFromOwnNode(frame: Buffer, apiVersion: number, isOwnNode: NodeTest): boolean {
  if (frame.length > NODE_GREETING_BYTES_MAX) return false;
  try {
    const reader = new Reader(frame);
    const { clientId } = readRequestHeader(apiVersionsRequest, apiVersion, reader);
    return isOwnNode(decodeFrom(apiVersionsRequest, apiVersion, reader).clientSoftwareName, clientId);
  } catch {
    return false; // Dispatch reports what is wrong with the request.
  }
}

function clientIdOf(frame: Buffer): string | null {
  try {
    return decodeFrom(requestHeader, HEADER_VERSION, new Reader(frame)).clientId;
  } catch {
    return null;
  }
}
