/** Explains why an address gave no HTTP response. */

import { BLOCKED_BROKER_HINT } from '../../../base/event-loop-pauses.ts';
import { formatEndpoint, isLoopback } from '../../../config/listeners.ts';
import { openNodeSocket } from '../../../net/node-socket.ts';
import { tlsErrorText } from '../../../net/tls-context.ts';
import { isCertificateAlert } from '../../../net/tls-refusals.ts';
import { TestkitError } from '../../public/errors.ts';
import type { HttpFailure, HttpTarget } from './http-request.ts';

/** How the front end's user supplies each setting. A phrase completes a sentence that begins with "Pass". */
export interface OptionHints {
  readonly tls: string;
  readonly ca: string;
  readonly certificate: string;
  readonly login: string;
  readonly token: string;
}

const PROBE_TIMEOUT_MS = 3000;
/** An ApiVersions request of version 0, which every Kafka broker answers, even before a login. */
const API_VERSIONS_HEX = '0000000a0012000000000001ffff';

export async function explainFailure(
  target: HttpTarget,
  { error, phase }: HttpFailure,
  hints: OptionHints,
): Promise<TestkitError> {
  const where = formatEndpoint(target.address);
  const unreachable = (message: string) => new TestkitError('OTTLA_UNREACHABLE', message, { cause: error });
  const code = error.code ?? '';
  const text = tlsErrorText(error) || code;
  if (code === 'ECONNREFUSED') return unreachable(`Nothing is listening on ${where}. Is the broker running?`);
  if (code === 'ETIMEDOUT' && !target.isForeign && isLoopback(target.address.host))
    return unreachable(`Cannot reach ${where}: ${text}. ${BLOCKED_BROKER_HINT}`);
  if (phase === 'connecting' || code === 'ETIMEDOUT') return unreachable(`Cannot reach ${where}: ${text}.`);
  if (isCertificateAlert(text) || /^\S+ alert handshake failure/.test(text)) {
    const message = `${where} refused the client's TLS certificate (${text}). Pass ${hints.certificate}.`;
    return new TestkitError('OTTLA_NOT_AUTHENTICATED', message, { cause: error });
  }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') return unreachable(`Cannot verify ${where}: ${text}.`);
  if (text.startsWith("the server's certificate")) {
    const advice = /SELF_SIGNED|^UNABLE_TO|SIGNATURE/.test(code) ? ` Pass ${hints.ca}.` : '';
    return unreachable(`Cannot verify ${where}: ${text}.${advice}`);
  }
  if (phase === 'handshake') return unreachable(`The TLS handshake with ${where} failed (${text}). Does it use TLS?`);
  if (await answersKafka(target)) {
    const message =
      `${where} is a Kafka listener without Ottla's HTTP API. It belongs to Apache Kafka or another broker, or it ` +
      'is a controller listener. Use the address of an Ottla broker.';
    return new TestkitError('OTTLA_NOT_ENABLED', message, { cause: error });
  }
  const advice = target.tls === undefined ? ` If the listener uses TLS, pass ${hints.tls}.` : '';
  return unreachable(`${where} closed the connection without an HTTP response (${text}).${advice}`);
}

/** Apache Kafka closes a connection that begins with HTTP, so only a Kafka request shows what is listening. */
function answersKafka({ address, tls, timer }: HttpTarget): Promise<boolean> {
  return new Promise((resolve) => {
    const finish = (isKafka: boolean): void => {
      deadline.cancel();
      socket.destroy();
      resolve(isKafka);
    };
    const deadline = timer.schedule(PROBE_TIMEOUT_MS, () => finish(false));
    const socket = openNodeSocket(
      { ...address, tls },
      {
        connected: () => socket.write([Buffer.from(API_VERSIONS_HEX, 'hex')]),
        data: (chunk) => finish(chunk.length >= 8 && chunk.readInt32BE(4) === 1),
        closed: () => finish(false),
      },
    );
  });
}
