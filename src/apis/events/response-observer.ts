/**
 * An observer sees a request together with its response, in order to log events. Observers run only on the node that
 * the client is connected to, so each event is logged once per cluster.
 */

import type { BrokerEvent } from '../../base/event-log.ts';
import { type EventText, plain, text, unchecked } from '../../base/event-text.ts';
import { clientPhrase, firstSentence } from '../../base/phrases.ts';
import { EMULATION_HINT } from '../../config/earlier-releases.ts';
import type { ErrorName } from '../../wire/errors.ts';
import type { InputOf, MessageSchema, ValueOf } from '../../wire/schema.ts';
import type { RequestContext } from '../handler.ts';

export type ResponseObserver = (request: unknown, response: unknown, context: RequestContext) => void;

/** Builds one entry of the dispatcher's `observers` map, which is keyed by API key. */
export function observerOf<Req extends MessageSchema, Res extends MessageSchema>(
  request: Req,
  _response: Res,
  observe: (request: ValueOf<Req>, response: InputOf<Res>, context: RequestContext) => void,
): readonly [apiKey: number, ResponseObserver] {
  // The cast is safe, because the dispatcher calls an observer only with the messages of its API key.
  return [request.apiKey ?? -1, observe as ResponseObserver];
}

/** Adds observers, which run after those that `others` has for the same APIs. */
export function withObservers(
  others: ReadonlyMap<number, ResponseObserver>,
  added: readonly (readonly [apiKey: number, ResponseObserver])[],
): Map<number, ResponseObserver> {
  const all = new Map(others);
  for (const [apiKey, observe] of added) {
    all.set(apiKey, (...exchange) => {
      others.get(apiKey)?.(...exchange);
      observe(...exchange);
    });
  }
  return all;
}

/** The client that sent a request. */
export interface Client {
  readonly clientId: string | null;
  readonly connection: { readonly clientAddress: string };
}

export function clientFields({ clientId, connection }: Client): Readonly<Record<string, unknown>> {
  return { clientId, clientAddress: connection.clientAddress };
}

export function clientName({ clientId, connection }: Client): EventText {
  return plain(clientPhrase(clientId, connection.clientAddress));
}

/** Ends a predicate with the error message that the client received, or else with the name of the error. */
export function failureClause(error: ErrorName, reason: string | null | undefined): EventText {
  if (!reason) return text` because of ${error}`;
  // The message of a broker's own failure, such as a package that cannot be loaded, ends with the way out.
  if (error === 'UNKNOWN_SERVER_ERROR') return text`: ${unchecked(reason.replace(/\.$/, ''))}`;
  const hint = EMULATION_HINT.exec(reason);
  return text`: ${unchecked(firstSentence(reason) + (hint ? `. ${hint[0]}` : ''))}`;
}

export interface Rejection {
  readonly message: string;
  /** The event's explanation without its subject, which is the client: "could not join group g because …". */
  readonly predicate: EventText;
  readonly error: ErrorName;
  /** The log field that names the topic, group or transactional id. */
  readonly subject: Readonly<Record<string, unknown>>;
  /** The setting involved, its value, and the value that the client requested. */
  readonly details?: Readonly<Record<string, unknown>> | undefined;
}

export function rejectionEvent(
  { message, predicate, error, subject, details }: Rejection,
  client: Client,
  kind: 'request-rejected' | 'record-rejected' = 'request-rejected',
): BrokerEvent {
  return {
    kind,
    message,
    explanation: text`${clientName(client)} ${predicate}`,
    fields: { ...subject, error, ...details, ...clientFields(client) },
    repeatKey: `${message} ${Object.values(subject).join()} ${client.clientId}`,
  };
}
