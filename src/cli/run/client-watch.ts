/** Notices whether another process has connected to any port of this one, with any protocol. */
import { subscribe } from 'node:diagnostics_channel';
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { type ClientMessage, clientChannel } from '../../net/client-channel.ts';
import { TLS_SOCKET_CHANNEL } from '../../net/node-socket.ts';
import type { ConnectionContext } from '../../wire/connection-context.ts';

/** With `console`, a browser has connected too, and the connections that sent no request may or may not be its own. */
export type Usage = 'none' | 'console' | 'client';

/** Call this before the brokers start. If the usage cannot be known, the result is `client`. */
export function watchForClients(): () => Usage {
  // Bun and Deno do not publish on these channels.
  if (process.versions['bun'] || process.versions['deno']) return () => 'client';

  const accepted = new Set<number | undefined>();
  // The brokers of a cluster connect to each other. A socket that was reset at once has no port.
  const own = new Set<number | undefined>([undefined]);
  subscribe('net.server.socket', (message) => accepted.add((message as { socket: Socket }).socket.remotePort));
  for (const name of ['net.client.socket', TLS_SOCKET_CHANNEL])
    subscribe(name, (message) => {
      const { socket } = message as { socket: Socket };
      socket.once('connect', () => own.add(socket.localPort));
    });

  // A browser also opens spare connections, and fails handshakes until its user accepts the certificate.
  let hasBrowser = false;
  const peers = new Set<ConnectionContext>();
  const requesting = new Set<number>();
  const noteKafkaClients = (): void => {
    for (const peer of peers) {
      if (peer.clientId !== undefined) requesting.add(peer.clientPort);
      if (peer.clientId !== undefined || peer.fate?.closedBy) peers.delete(peer);
    }
  };
  clientChannel.subscribe((message) => {
    const { peer, request } = message as ClientMessage;
    if (request === undefined) {
      noteKafkaClients();
      peers.add(peer);
    } else if (isOfConsole(request)) hasBrowser = true;
    else requesting.add(peer.clientPort);
  });

  return () => {
    noteKafkaClients();
    if ([...(hasBrowser ? requesting : accepted)].some((port) => !own.has(port))) return 'client';
    return hasBrowser ? 'console' : 'none';
  };
}

/** Only browsers send Sec-Fetch-Site, and only to loopback or over TLS. Elsewhere, their User-Agent identifies them. */
function isOfConsole({ headers }: IncomingMessage): boolean {
  return 'sec-fetch-site' in headers || /^Mozilla\/.* (Chrome|Firefox|Safari)\//.test(headers['user-agent'] ?? '');
}
