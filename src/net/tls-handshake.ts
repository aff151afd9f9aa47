/**
 * The server's side of a TLS handshake on an accepted connection, including the check of the client's certificate.
 *
 * The TLS socket is created directly, because a `tls.Server` cannot trust an intermediate certificate, and does not let
 * its caller control how a client is refused. This module relies on two undocumented but long-stable parts of
 * TLSSocket: `ssl.verifyError()` and the `_tlsError` event. If Node.js removes `ssl.verifyError()`, every client
 * certificate is refused.
 */
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { Alert, alertFor, encryptedAlert, plainAlert } from '../security/tls/alerts.ts';
import { firstExpiry, quotedName, quotedSubject, type VerifyError } from '../security/tls/certificate-faults.ts';
import { DerError } from '../security/tls/der.ts';
import { subjectOf } from '../security/tls/distinguished-name.ts';
import { type ServerTls, tlsErrorText } from './tls-context.ts';
import { describeUntrusted, isCertificateAlert, verifyErrorOf } from './tls-refusals.ts';

/** Exactly one of `secured` and `failed` is called, and never synchronously. */
export interface HandshakeEvents {
  /** `user` is null for an anonymous client. */
  secured(socket: TLSSocket, user: string | null): void;
  /** The connection is closed. `cause` is null if the client left without an error, as a port probe does. */
  failed(cause: string | null): void;
  /** Returns what to send before closing the connection of a client that speaks plain HTTP. */
  readonly plainHttpResponse?: (() => string) | undefined;
}

type Verdict = { readonly user: string | null } | { readonly alert: number; readonly cause: string };

const PLAIN_HTTP = 'it looks like an HTTP request';
export const NOT_TLS =
  'the client does not use TLS (set its security.protocol to SSL or SASL_SSL, as on this listener)';
const SERVER_SECRET_LABEL = 'SERVER_TRAFFIC_SECRET_0 ';

/**
 * Runs the handshake on `transport`. Destroying `transport` aborts a handshake that is in progress, and closes the TLS
 * socket if the handshake has completed.
 */
export function acceptTls(transport: Duplex, tls: ServerTls, events: HandshakeEvents): void {
  // The bytes that have already been read must stay in the stream's buffer, from which the TLS socket takes them.
  transport.pause();
  const socket = new (process.getBuiltinModule('node:tls').TLSSocket)(transport as Socket, {
    isServer: true,
    secureContext: tls.context,
    requestCert: tls.clientAuth !== 'none',
    // Node does not reject untrusted clients here, because `judge` does so before any application data is read.
    rejectUnauthorized: false,
    ...{ highWaterMark: transport.writableHighWaterMark },
  });

  let isSettled = false;
  let trafficSecret: Buffer | null = null;
  const fail = (cause: string | null): void => {
    if (isSettled) return;
    isSettled = true;
    if (cause === PLAIN_HTTP && events.plainHttpResponse && transport.writable)
      transport.write(events.plainHttpResponse());
    socket.destroy();
    events.failed(cause);
  };

  const onKeyLog = (line: Buffer): void => {
    const text = line.toString('latin1');
    if (text.startsWith(SERVER_SECRET_LABEL)) trafficSecret = Buffer.from(text.trim().split(' ')[2]!, 'hex');
  };
  if (tls.clientAuth !== 'none') socket.on('keylog', onKeyLog);

  socket.on('error', (error) => fail(causeOf(error, tls)));
  // After the handshake, a corrupt record or a fatal alert is reported only through this event.
  socket.on('_tlsError', (error: Error) => {
    fail(causeOf(error, tls));
    socket.destroy(error);
  });
  socket.on('close', () => fail(null));
  socket.on('end', () => fail(null));
  transport.on('end', () => fail(null));
  if (transport.readableEnded) socket.destroy();

  socket.once('secure', () => {
    if (isSettled) return;
    const secret = trafficSecret;
    trafficSecret = null;
    socket.off('keylog', onKeyLog);

    const verdict = judge(socket, tls);
    if ('user' in verdict) {
      isSettled = true;
      events.secured(socket, verdict.user);
      return;
    }

    // OpenSSL's last handshake messages (Finished in TLS 1.2, session tickets in TLS 1.3) are still unsent during this
    // event. The alert is sent in their place, and closing the socket discards those messages.
    const record =
      secret === null ? plainAlert(verdict.alert) : encryptedAlert(verdict.alert, socket.getCipher().name, secret);
    if (record !== null) transport.write(record);
    fail(verdict.cause);
  });
}

function judge(socket: TLSSocket, { context, clientAuth, mapPrincipal }: ServerTls): Verdict {
  if (clientAuth === 'none') return { user: null };
  const certificate: Buffer | undefined = socket.getPeerCertificate()?.raw;
  if (certificate === undefined) {
    if (clientAuth === 'requested') return { user: null };
    return {
      alert: socket.getProtocol() === 'TLSv1.3' ? Alert.CERTIFICATE_REQUIRED : Alert.HANDSHAKE_FAILURE,
      cause:
        'ssl.client.auth is required, but the client sent no certificate (it has none, or none from a CA in the trust store)',
    };
  }
  let subject: string;
  try {
    subject = subjectOf(certificate);
  } catch (error) {
    if (!(error instanceof DerError)) throw error;
    return { alert: Alert.BAD_CERTIFICATE, cause: `the client's certificate is malformed: ${error.message}` };
  }
  const problem = verifyErrorOf(socket);
  if (problem !== null) {
    const error: VerifyError = problem ?? new Error('it cannot be verified');
    return { alert: alertFor(error.code ?? ''), cause: describeUntrusted(socket, context, { peer: 'client', error }) };
  }
  if (mapPrincipal === null) return { user: null };
  const user = mapPrincipal(subject);
  if (user !== null) return { user };
  return { alert: Alert.ACCESS_DENIED, cause: `no rule in ssl.principal.mapping.rules matches ${quotedName(subject)}` };
}

function causeOf(error: NodeJS.ErrnoException, { context }: ServerTls): string | null {
  if (error.code === 'ECONNRESET' || error.code === 'EPIPE') return null;
  const text = tlsErrorText(error);
  if (/^https? (proxy )?request/.test(text)) return PLAIN_HTTP;
  if (/wrong version number|packet length too long|unknown protocol/.test(text)) return NOT_TLS;
  if (isCertificateAlert(text)) {
    const { own } = context.certificates;
    const cause = `the client rejected this listener's certificate ${quotedSubject(own[0]!)} (${text})`;
    return text.endsWith('expired') ? `${cause}; ${firstExpiry(own)}` : cause;
  }
  if (/unsupported protocol/.test(text)) return 'the client offers no TLS version in ssl.enabled.protocols';
  if (/no shared cipher/.test(text)) return 'the client offers no cipher suite that this listener can use';
  return text;
}
