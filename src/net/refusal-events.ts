/**
 * The events for connections that the broker closes because of what the client sent. The caller writes the log line,
 * because every failed login is logged, whereas the event log would suppress repeats.
 */

import type { BrokerEvent } from '../base/event-log.ts';
import { plain, text, unchecked } from '../base/event-text.ts';
import { clientPhrase } from '../base/phrases.ts';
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
