/**
 * The entry module for the request versions that Apache Kafka 4.0 removed (KIP-896). It is first used when such a request
 * arrives. The request is decoded into the current message, and passes through dispatch like any other. A translator then
 * calls the usual handler with a current version, so neither handlers nor controllers see an old one.
 */
import { clientName, rejectionEvent } from '../../apis/events/response-observer.ts';
import type { Handler } from '../../apis/handler.ts';
import { type Api, apiOf } from '../../apis/pipeline/dispatch.ts';
import { handlerOf } from '../../apis/pipeline/handler-of.ts';
import type { EventLog } from '../../base/event-log.ts';
import { plain } from '../../base/event-text.ts';
import { printable } from '../../base/printable.ts';
import { KafkaError } from '../../wire/errors.ts';
import { describeConfigsRequest, describeConfigsResponse } from '../../wire/schema/describe-configs.ts';
import { fetchRequest, fetchResponse } from '../../wire/schema/fetch.ts';
import { listOffsetsRequest, listOffsetsResponse } from '../../wire/schema/list-offsets.ts';
import { produceRequest, produceResponse } from '../../wire/schema/produce.ts';
import type { MessageSchema } from '../../wire/schema.ts';
import { oldDescribeConfigsHandler } from './describe-configs.ts';
import { type OldFetchServices, oldFetchHandler } from './fetch.ts';
import { type OldListOffsetsServices, oldListOffsetsHandler } from './list-offsets.ts';
import { OldClientEvents } from './old-client-events.ts';
import { type OldProduceServices, oldProduceHandler } from './produce.ts';
import { withOldVersions } from './schemas.ts';

export interface OldApiServices extends OldProduceServices, OldFetchServices, OldListOffsetsServices {
  readonly events: EventLog;
}

const SHOWN_CLIENT_ID_LENGTH = 200;

/**
 * Returns a function that gives the API which serves or refuses the old versions of a current API. `refusal` tells the user
 * how to enable them, and is null if they are served.
 */
export function oldApis(services: OldApiServices, refusal: string | null): (current: Api) => Api {
  const events = new OldClientEvents(services.events, refusal);
  const apis = new Map<number, Api>();
  const create = (current: Api): Api => {
    const api = translated(current, services);
    return {
      ...api,
      serve(reader, context, dependencies) {
        const { apiVersion, connection } = context;
        if (connection.loginPhase === undefined) events.used(context, `${api.name} v${apiVersion}`);
        if (refusal === null) return api.serve(reader, context, dependencies);
        const client = printable(
          String(clientName({ connection, clientId: context.clientId?.slice(0, SHOWN_CLIENT_ID_LENGTH) ?? null })),
        );
        return {
          close: `${client} sent ${api.name} version ${apiVersion}, which Apache Kafka 4.0 removed; ${refusal}`,
        };
      },
    };
  };
  return (current) => apis.getOrInsertComputed(current.apiKey, () => create(current));
}

function translated(api: Api, services: OldApiServices): Api {
  switch (api.name) {
    case 'Produce':
      return oldApiOf(oldProduceHandler(handlerOf(api, produceRequest, produceResponse), services));
    case 'Fetch':
      return oldApiOf(oldFetchHandler(handlerOf(api, fetchRequest, fetchResponse), services));
    case 'ListOffsets':
      return oldApiOf(oldListOffsetsHandler(handlerOf(api, listOffsetsRequest, listOffsetsResponse), services));
    case 'DescribeConfigs':
      return oldApiOf(
        oldDescribeConfigsHandler(handlerOf(api, describeConfigsRequest, describeConfigsResponse), services.timeBudget),
      );
    case 'OffsetCommit':
    case 'OffsetFetch':
      return oldApiOf(withoutZooKeeperOffsets(api, services.events));
    default:
      return oldApiOf(asOldestCurrentVersion(api));
  }
}

function oldApiOf<Req extends MessageSchema, Res extends MessageSchema>(handler: Handler<Req, Res>): Api {
  return apiOf(handler, { request: withOldVersions(handler.request), response: withOldVersions(handler.response) });
}

/** Most old versions only lack some fields, whose defaults have the same meaning. */
function asOldestCurrentVersion({ handler, versions }: Api): Api['handler'] {
  return {
    ...handler,
    handle: (request, context) => handler.handle(request, { ...context, apiVersion: versions.min }),
  };
}

/** Version 0 keeps offsets in ZooKeeper. Kafka 3.9 refuses it with the same error in KRaft mode. */
function withoutZooKeeperOffsets(api: Api, events: EventLog): Api['handler'] {
  const handler = asOldestCurrentVersion(api);
  return {
    ...handler,
    handle(request, context) {
      if (context.apiVersion > 0) return handler.handle(request, context);
      const error = 'UNSUPPORTED_VERSION';
      const message = 'offsets in ZooKeeper are not supported';
      const predicate = plain(`sent ${api.name} v0, but ${message}; configure it to store its offsets in Kafka`);
      events.report(rejectionEvent({ message, predicate, error, subject: { group: request['groupId'] } }, context));
      throw new KafkaError(error);
    },
  };
}
