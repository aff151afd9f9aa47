/** Notices whether another process has connected to any port of this one, with any protocol. */
import { subscribe } from 'node:diagnostics_channel';
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { type ClientMessage, clientChannel } from '../../net/client-channel.ts';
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
  subscribe('net.client.socket', (message) => {
    const { socket } = message as { socket: Socket };
    socket.once('connect', () => own.add(socket.localPort));
  });

  /** The User-Agent of each browser that has requested the console's page. */
  const browsers = new Set<string | undefined>();
  const peers = new Set<ConnectionContext>();
  const requesting = new Set<number>();
  const noteKafkaClients = (): void => {
    for (const peer of peers) {
      if (peer.clientId !== undefined) requesting.add(peer.clientPort);
      if (peer.clientId !== undefined || peer.fate?.closedBy) peers.delete(peer);
    }
  };
  clientChannel.subscribe((message) => {
    const { peer, request, lacksTls } = message as ClientMessage;
    const agent = request?.headers['user-agent'];
    if (request !== undefined && opensConsole(request)) browsers.add(agent);
    if (lacksTls || (request !== undefined && !browsers.has(agent))) requesting.add(peer.clientPort);
    else if (request === undefined) {
      noteKafkaClients();
      peers.add(peer);
    }
  });

  return () => {
    noteKafkaClients();
    // A browser also opens spare connections, and fails handshakes until its user accepts the certificate.
    const hasBrowser = browsers.size > 0;
    if ([...(hasBrowser ? requesting : accepted)].some((port) => !own.has(port))) return 'client';
    return hasBrowser ? 'console' : 'none';
  };
}

/** Java's HttpURLConnection also prefers HTML, and programs often give it a browser's User-Agent, but it lists no XHTML. */
function opensConsole({ url = '', headers: { accept = '', 'user-agent': agent = '' } }: IncomingMessage): boolean {
  return (
    url.split('?')[0] === '/' && agent.startsWith('Mozilla/') && /^text\/html($|, ?application\/xhtml)/.test(accept)
  );
}
