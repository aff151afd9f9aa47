/** Lets the log see a request together with its response, on the node that the client talks to and so once per cluster. */
import type { BrokerEvent } from '../../base/event-log.ts';
import type { ErrorName } from '../../wire/errors.ts';
import type { InputOf, MessageSchema, ValueOf } from '../../wire/schema.ts';
import type { RequestContext } from '../handler.ts';

export type ResponseObserver = (request: unknown, response: unknown, context: RequestContext) => void;

/** An entry of the map, by API key, that dispatch takes. */
export function observerOf<Req extends MessageSchema, Res extends MessageSchema>(
  request: Req,
  _response: Res,
  observe: (request: ValueOf<Req>, response: InputOf<Res>, context: RequestContext) => void,
): readonly [apiKey: number, ResponseObserver] {
  // Dispatch calls an observer only with the messages of its API key.
  return [request.apiKey ?? -1, observe as ResponseObserver];
}

/** Who sent a request. */
export interface Client {
  readonly clientId: string | null;
  readonly connection: { readonly clientAddress: string };
}

export function clientFields({ clientId, connection }: Client): Readonly<Record<string, unknown>> {
  return { clientId, clientAddress: connection.clientAddress };
}

export interface Rejection {
  readonly message: string;
  readonly error: ErrorName;
  /** The topic, group or transactional id, as the field that names it. */
  readonly subject: Readonly<Record<string, unknown>>;
  /** The setting involved, its value and what the client asked for. */
  readonly details?: Readonly<Record<string, unknown>> | undefined;
}

export function rejectionEvent(
  { message, error, subject, details }: Rejection,
  client: Client,
  kind: 'request-rejected' | 'record-rejected' = 'request-rejected',
): BrokerEvent {
  return {
    kind,
    message,
    fields: { ...subject, error, ...details, ...clientFields(client) },
    repeatKey: `${message} ${Object.values(subject).join()} ${client.clientId}`,
  };
}
