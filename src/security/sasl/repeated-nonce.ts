/**
 * librdkafka before 2.6.1 repeats its own nonce in front of the combined nonce of SCRAM's final message. Apache Kafka
 * accepted that until 4.0, so such a login is reported as that of an old client.
 */

import { type EventLog, TEXT_LENGTH_MAX } from '../../base/event-log.ts';
import { plain } from '../../base/event-text.ts';
import { evictOldest } from '../../base/evict-oldest.ts';
import { clientPhrase } from '../../base/phrases.ts';
import { SaslError } from './sasl-error.ts';

export interface RepeatedNonceOptions {
  readonly events: Pick<EventLog, 'report' | 'record'> | undefined;
  /** The setting that accepts old clients. */
  readonly setting: string;
  /** Tells the user how to accept these logins. It is null if they are accepted. */
  readonly remedy: string | null;
}

const FAULT = 'repeats its SCRAM nonce, as librdkafka before 2.6.1 does';
const UPGRADE = 'upgrade to librdkafka 2.6.1 or later';
/** Beyond this number, the client that was seen first is forgotten. */
const CLIENTS_MAX = 1000;

export class RepeatedNonces {
  readonly #options: RepeatedNonceOptions;
  /** Every connection of a client repeats the nonce, but only the first is logged. */
  readonly #loggedClients = new Set<string>();

  constructor(options: RepeatedNonceOptions) {
    this.#options = options;
  }

  /** Reports a login that repeated its nonce. If it is refused, this sets the attempt's cause and throws SaslError. */
  admit(attempt: { readonly clientId?: string | null; cause?: string }, clientAddress: string): void {
    const { clientId } = attempt;
    const { events, setting, remedy } = this.#options;
    const repeatKey = JSON.stringify(['nonce', clientAddress, clientId?.slice(0, TEXT_LENGTH_MAX)]);
    const isLogged = this.#loggedClients.has(repeatKey);
    this.#loggedClients.add(repeatKey);
    evictOldest(this.#loggedClients, CLIENTS_MAX);

    const refusal = remedy === null ? null : `${FAULT}; ${UPGRADE}, or ${remedy}`;
    const predicate =
      refusal === null
        ? `${FAULT}, which Apache Kafka 4.0 and later would refuse; ${UPGRADE}`
        : `was refused because it ${refusal}`;
    events?.[isLogged ? 'record' : 'report']({
      kind: 'old-client',
      message: `a client ${predicate}`,
      explanation: plain(`${clientPhrase(clientId, clientAddress)} ${predicate}`),
      // Programs read `versions` from every event of this kind.
      fields: { clientId, clientAddress, cause: 'repeated-nonce', versions: 'SCRAM with a repeated nonce', setting },
      repeatKey,
    });

    if (refusal === null) return;
    attempt.cause = 'repeated-nonce';
    throw new SaslError(`the client ${refusal}`);
  }
}
