/** Implements ClusterLinks over one link per broker, and the link to a broker in this process. */

import { unlessAborted } from '../../../base/abortable-waits.ts';
import { decodeResponse, encodeRequest, LENGTH_BYTES } from '../../../wire/message-framing.ts';
import { NodeUnavailableError, NodeVersionError } from '../../../wire/node-client.ts';
import { parseVersions } from '../../../wire/versions.ts';
import type { Brokers, Sender } from '../../client/cluster-client.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Caller, ClusterLinks, NodeOperation, TestkitNode } from './cluster-links.ts';

/** The methods reject with NodeUnavailableError if the broker cannot be reached. */
export interface NodeLink {
  call<Args, Result>(operation: NodeOperation<Args, Result>, args: Args, timeoutMs?: number): Promise<Result>;
  /** Sends a Kafka request and returns the response. Neither has a length prefix. */
  request(frame: Buffer, caller: Caller, timeoutMs?: number): Promise<Buffer>;
}

export interface LinkSource {
  /** Throws a TestkitError if no broker is running. */
  home(): TestkitNode;
  readonly stopped: AbortSignal;
  readonly control?: ClusterLinks['control'] | undefined;
  readonly kdc?: ClusterLinks['kdc'] | undefined;
  /** Defaults to that of the home broker. */
  readonly platform?: ClusterLinks['platform'];
  brokerIds(): readonly number[];
  /** Returns null if the broker is not running. */
  linkTo(nodeId: number): NodeLink | null;
  /** Defaults to `brokerIds`. */
  memberIds?(): readonly number[];
  /** Replaces `linkTo` for the steps that work while a broker is down. */
  lastingLinkTo?(nodeId: number): Pick<NodeLink, 'call'> | null;
}

/** The client ID of the control API's own requests, which events and the request log show. */
export const TESTKIT_CLIENT_ID = 'ottla-testkit';

export class LinkedCluster implements ClusterLinks {
  readonly #source: LinkSource;
  readonly stopped: AbortSignal;

  constructor(source: LinkSource) {
    this.#source = source;
    this.stopped = source.stopped;
  }

  get home(): TestkitNode {
    return this.#source.home();
  }

  get control(): ClusterLinks['control'] {
    return this.#source.control ?? null;
  }

  get kdc(): ClusterLinks['kdc'] {
    return this.#source.kdc ?? null;
  }

  get platform(): ClusterLinks['platform'] {
    return this.#source.platform ?? this.home;
  }

  brokerIds(): readonly number[] {
    return this.#source.brokerIds();
  }

  memberIds(): readonly number[] {
    return this.#source.memberIds?.() ?? this.brokerIds();
  }

  async call<Args, Result>(
    nodeId: number,
    operation: NodeOperation<Args, Result>,
    args: Args,
    timeoutMs?: number,
  ): Promise<Result> {
    try {
      const source = this.#source;
      const link =
        operation.worksWhileDown && source.lastingLinkTo ? source.lastingLinkTo(nodeId) : source.linkTo(nodeId);
      if (link === null) throw notRunning(nodeId);
      return await link.call(operation, args, timeoutMs);
    } catch (cause) {
      throw cause instanceof NodeUnavailableError
        ? new TestkitError('OTTLA_UNREACHABLE', cause.message, { cause })
        : cause;
    }
  }

  brokersFor(caller: Caller): Brokers {
    return {
      bootstrap: () => [this.#sender(this.home.nodeId, caller)],
      at: ({ nodeId }) => this.#sender(nodeId, caller),
    };
  }

  #linkTo(nodeId: number): NodeLink {
    const link = this.#source.linkTo(nodeId);
    if (link === null) throw notRunning(nodeId);
    return link;
  }

  #sender(nodeId: number, caller: Caller): Sender {
    return {
      send: async (exchange, { versions = parseVersions(exchange.request.versions), body, timeoutMs }) => {
        const served = this.home.versionsOf(exchange.request.apiKey ?? -1);
        const apiVersion = Math.min(versions.max, served?.max ?? -1);
        if (served === undefined || apiVersion < Math.max(versions.min, served.min)) {
          throw new NodeVersionError(`The broker does not serve the required version of ${exchange.request.name}.`);
        }
        const header = { apiVersion, clientId: TESTKIT_CLIENT_ID, correlationId: 0 };
        const frame = encodeRequest(exchange.request, header, typeof body === 'function' ? body(apiVersion) : body);
        const response = await this.#linkTo(nodeId).request(frame, caller, timeoutMs);
        return { apiVersion, body: decodeResponse(exchange, apiVersion, response) };
      },
    };
  }
}

function notRunning(nodeId: number): NodeUnavailableError {
  return new NodeUnavailableError(`Broker ${nodeId} is not running.`, { isRefused: true });
}

/** Returns the link to a broker in this process. Its pending calls fail when the broker stops. */
export function localLink(node: TestkitNode): NodeLink {
  const whileRunning = async <T>(action: () => T | Promise<T>): Promise<T> => {
    try {
      node.stopped.throwIfAborted();
      const result = action();
      return result instanceof Promise ? await unlessAborted(result, node.stopped) : result;
    } catch (error) {
      throw node.stopped.aborted ? notRunning(node.nodeId) : error;
    }
  };
  return {
    call: async (operation, args) =>
      operation.worksWhileDown ? operation.run(node, args) : whileRunning(() => operation.run(node, args)),
    async request(frame, caller) {
      const reply = await whileRunning(() => node.dispatch(frame, caller));
      const chunks = reply !== null && 'throttled' in reply ? reply.throttled : reply;
      if (chunks === null || 'close' in chunks) {
        const reason = chunks?.close ?? 'the request has no response';
        throw new TestkitError('OTTLA_REQUEST_FAILED', `Broker ${node.nodeId} did not respond: ${reason}.`);
      }
      return Buffer.concat(chunks).subarray(LENGTH_BYTES);
    },
  };
}
