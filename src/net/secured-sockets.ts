/** Adds a security protocol to outgoing sockets: TLS, SASL, both or neither. */
import type { Clock } from '../base/clock.ts';
import type { SaslLogin } from '../security/sasl/client/sasl-login.ts';
import type { NodeSocketFactory, SocketAddress } from './node-socket.ts';
import { saslSockets } from './sasl-sockets.ts';
import type { ClientTls } from './tls-context.ts';
import { describeServerAlert, isAlert } from './tls-refusals.ts';

export interface ClientSecurity {
  /** Returns the TLS settings. It is called for each connection, because the key store and trust store can change. */
  readonly tls: (() => ClientTls) | null;
  readonly login: SaslLogin | null;
}

/** A failure that a retry cannot fix unless one side's settings change. */
export interface SecurityFailure {
  readonly layer: 'tls' | 'sasl';
  readonly address: SocketAddress;
  readonly reason: string;
  /** Whether the server ended the handshake with a TLS alert, as it does when it rejects the client's certificate. */
  readonly isServerAlert?: boolean;
}

export interface SecuredSocketOptions extends ClientSecurity {
  readonly openSocket: NodeSocketFactory;
  readonly clientId: string;
  readonly clock: Clock;
  readonly onFailure: (failure: SecurityFailure) => void;
}

/**
 * After this many consecutive resets of the TLS handshake, the remote listener is assumed to be plaintext. A single
 * reset is not enough, because a process that dies also resets the handshake. A dead process cannot cause repeated
 * resets, because further connections to it are refused.
 */
const RESETS_OF_A_PLAINTEXT_LISTENER = 3;

export function securedSockets(options: SecuredSocketOptions): NodeSocketFactory {
  const { tls, login, clientId, clock, onFailure } = options;
  const openSocket = tls === null ? options.openSocket : tlsSockets(tls, options);
  if (login === null) return openSocket;
  return saslSockets({
    openSocket,
    login,
    clientId,
    clock,
    onFailure: (address, reason) => onFailure({ layer: 'sasl', address, reason }),
  });
}

function tlsSockets(tls: () => ClientTls, { openSocket, onFailure }: SecuredSocketOptions): NodeSocketFactory {
  /** The number of consecutive handshakes that were reset, by address. */
  const resetCounts = new Map<string, number>();
  return ({ host, port }, events) => {
    const key = `${host}:${port}`;
    const fail = (reason: string, isServerAlert = false): void =>
      onFailure({ layer: 'tls', address: { host, port }, reason, isServerAlert });
    const settings = tls();
    let isConnected = false;
    return openSocket(
      { host, port, tls: settings },
      {
        connected: () => {
          isConnected = true;
          resetCounts.delete(key);
          events.connected();
        },
        data: (chunk) => events.data(chunk),
        closed: (reason, isRefused, error) => {
          const resetCount = !isConnected && error?.code === 'ECONNRESET' ? (resetCounts.get(key) ?? 0) + 1 : 0;
          if (resetCount === 0) resetCounts.delete(key);
          else resetCounts.set(key, resetCount);
          if (resetCount >= RESETS_OF_A_PLAINTEXT_LISTENER) fail('it closes every TLS handshake, and may not use TLS');
          // In TLS 1.3, a server's rejection of the client certificate arrives only after the handshake has completed.
          else if (error !== undefined && isTlsError(error))
            fail(`TLS failed: ${describeServerAlert(reason, settings.context)}`, isAlert(reason));
          events.closed(reason, isRefused, error);
        },
      },
    );
  };
}

/** Whether the error comes from OpenSSL or a failed certificate check, as opposed to the network. */
function isTlsError(error: NodeJS.ErrnoException): boolean {
  if (error.code === 'EPROTO') return true;
  return error.syscall === undefined && error.code !== 'ECONNRESET' && !(error instanceof AggregateError);
}
