/** A rule wraps the handler of one API for the requests of applications. */
import { isOwnClient } from '../../base/client-traits.ts';
import type { Clock } from '../../base/clock.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { MessageSchema, ValueOf } from '../../wire/schema.ts';
import type { Handler, RequestContext } from '../handler.ts';
import { type Api, apiOf } from '../pipeline/dispatch.ts';
import { handlerOf } from '../pipeline/handler-of.ts';
import { ReplacedResponse } from '../pipeline/interception.ts';
import type { RaceRecorder } from './race-recorder.ts';
import type { RaceTable } from './race-table.ts';

export interface RaceServices {
  readonly races: RaceTable;
  readonly recorder: RaceRecorder;
  /** Sends the table's changes to the other brokers. Returns undefined if there is nothing to wait for. */
  readonly announce: () => Promise<unknown> | undefined;
  readonly image: () => MetadataImage;
  readonly clock: Clock;
  /** Whether the emulated release keeps its metadata in ZooKeeper. */
  readonly usesZooKeeper: boolean;
  /** Whether the emulated release holds InitProducerId until it has a block of producer ids. */
  readonly waitsForProducerIds: boolean;
  /** If true, auto-created topics, new coordinators and the first producer id cause no error. */
  readonly sparesFirstRequests: boolean;
  /** If true, CreateTopics, CreatePartitions and CreateAcls open no race, and kafkajs's first JoinGroup loses none. */
  readonly hasInstantVisibility: boolean;
  /** `allow.everyone.if.no.acl.found` */
  readonly allowsIfNoAcl: boolean;
}

/** Returns any other API unchanged. */
export type RaceRule = (api: Api) => Api;

export function ruleOf<Req extends MessageSchema, Res extends MessageSchema>(
  request: Req,
  response: Res,
  handle: (
    request: ValueOf<Req>,
    context: RequestContext,
    handler: Handler<Req, Res>,
  ) => ReturnType<Handler<Req, Res>['handle']>,
): RaceRule {
  return (api) => {
    if (api.apiKey !== request.apiKey) return api;
    const handler = handlerOf(api, request, response);
    return apiOf({
      ...handler,
      // Ottla's commands and brokers neither cause nor lose a race.
      handle: (body, context) =>
        isOwnClient(context.connection.clientSoftwareName)
          ? handler.handle(body, context)
          : handle(body, context, handler),
    });
  };
}

/** Sends a response that the observers do not see, so that no event or finding blames the client for it. */
export function respondUnobserved(replacement: object | null): never {
  throw new ReplacedResponse('its request lost a race', { replacement });
}
