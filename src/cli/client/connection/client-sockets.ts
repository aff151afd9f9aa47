/**
 * Opens the secured sockets of a client command, and detects the SASL mechanism if the user named none. A broker does
 * not reveal which credentials a user has, and it closes the connection after a failed login, so each mechanism is
 * tried on a connection of its own.
 */
import { systemClock } from '../../../base/system.ts';
import { type NodeSocket, type NodeSocketFactory, openNodeSocket } from '../../../net/node-socket.ts';
import { saslSockets } from '../../../net/sasl-sockets.ts';
import { type SecurityFailure, securedSockets } from '../../../net/secured-sockets.ts';
import type { SaslLogin } from '../../../security/sasl/client/sasl-login.ts';
import { type ClientProperties, maySendPassword } from './client-properties.ts';

export interface ClientFailure extends SecurityFailure {
  /** The listener's mechanisms, if it enables none of those that were tried. The list is empty without SASL. */
  readonly enabled?: readonly string[] | undefined;
  /** Whether PLAIN might have worked, but was not tried because others could have read the password. */
  readonly isPlainWithheld?: boolean;
}

export interface ClientSocketOptions {
  readonly properties: ClientProperties;
  readonly clientId: string;
  readonly onFailure: (failure: ClientFailure) => void;
}

export function clientSockets({ properties, clientId, onFailure }: ClientSocketOptions): NodeSocketFactory {
  const { tls, sasl } = properties;
  const shared = { clientId, clock: systemClock };
  const openSocket = securedSockets({
    ...shared,
    openSocket: openNodeSocket,
    tls: tls === null ? null : () => tls,
    login: null,
    onFailure,
  });
  if (sasl === null) return openSocket;

  /** The login that succeeded last comes first. */
  let ordered = sasl.logins;
  return (address, events) => {
    let socket: NodeSocket;
    let untried = ordered;
    let failure: ClientFailure | undefined;
    const nextLogin = () =>
      untried.find(({ mechanism }) => mechanism !== 'PLAIN' || maySendPassword(properties, address));

    const attempt = (login: SaslLogin): void => {
      let isRefused = false;
      const onRefusal = (_: unknown, reason: string, enabled?: readonly string[]): void => {
        isRefused = true;
        untried = untried.filter((each) => each !== login && (enabled?.includes(each.mechanism) ?? true));
        // A refused password explains more than a mechanism that is not enabled.
        if (failure === undefined || failure.enabled !== undefined)
          failure = { layer: 'sasl', address, reason, enabled };
      };

      socket = saslSockets({ ...shared, openSocket, login, onFailure: onRefusal })(address, {
        connected: (usableUntilMs) => {
          ordered = [...new Set([login, ...ordered])];
          events.connected(usableUntilMs);
        },
        data: (chunk) => events.data(chunk),
        closed: (...how) => {
          const next = isRefused ? nextLogin() : undefined;
          if (next !== undefined) return attempt(next);
          if (isRefused) onFailure({ ...failure!, isPlainWithheld: untried.length > 0 });
          events.closed(...how);
        },
      });
    };

    attempt(nextLogin()!);
    return { write: (chunks) => socket.write(chunks), destroy: () => socket.destroy() };
  };
}
