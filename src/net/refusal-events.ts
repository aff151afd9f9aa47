/**
 * The events for connections and HTTP requests that the broker refuses because of what the client sent. For a connection,
 * the caller writes the log line, because every failed login is logged, whereas the event log would suppress repeats.
 */

import type { BrokerEvent } from '../base/event-log.ts';
import { plain, text, unchecked } from '../base/event-text.ts';
import { clientPhrase, quoted } from '../base/phrases.ts';
import type { LoginAttempt } from '../security/sasl/sasl-session.ts';
import type { ConnectionContext } from '../wire/connection-context.ts';

export interface EventRecorder {
  record(event: BrokerEvent): void;
}

/** `cause` never contains a secret. */
export function loginDenied(peer: ConnectionContext, cause: string, attempt: LoginAttempt = {}): BrokerEvent {
  const { clientAddress, listenerName: listener } = peer;
  return {
    kind: 'login-denied',
    message: cause,
    explanation: `${clientPhrase(attempt.clientId, clientAddress)} was denied on listener ${listener}: ${cause}`,
    fields: { ...attempt, listener, clientAddress },
    repeatKey: `${listener} ${clientAddress} ${cause} ${attempt.clientId}`,
  };
}

export function requestRefused(peer: ConnectionContext, cause: string, setting: string | undefined): BrokerEvent {
  const { clientAddress, listenerName: listener } = peer;
  return {
    kind: 'request-rejected',
    message: cause,
    explanation: text`the connection of ${plain(clientPhrase(null, clientAddress))} was closed: ${unchecked(cause)}`,
    fields: { setting, listener, clientAddress },
    repeatKey: `${listener} ${clientAddress} ${setting ?? cause}`,
  };
}

/** The name may be that of a hostile web page, so the advice is conditional. */
export function hostRefused(peer: ConnectionContext, host: string, setting: string): BrokerEvent {
  const { clientAddress, listenerName: listener } = peer;
  const client = plain(clientPhrase(null, clientAddress));
  return {
    kind: 'request-rejected',
    message: 'refused an HTTP request because of the name in its Host header',
    explanation: text`${client} got HTTP status 403, because it used the host name ${plain(quoted(host))}; if that name is yours, add it to ${plain(setting)}`,
    fields: { host, setting, listener, clientAddress },
    repeatKey: `${listener} ${clientAddress} ${host}`,
  };
}
