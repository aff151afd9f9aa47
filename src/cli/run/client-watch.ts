/** Notices whether another process has connected to any port of this one, with any protocol. */
import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { TLS_SOCKET_CHANNEL } from '../../net/node-socket.ts';

/** Call this before the brokers start. The result returns true only if it is certain that no client has connected. */
export function watchForClients(): () => boolean {
  // Bun and Deno do not publish on these channels.
  if (process.versions['bun'] || process.versions['deno']) return () => false;
  const accepted = new Set<number | undefined>();
  // The brokers of a cluster connect to each other. A socket that was reset at once has no port.
  const own = new Set<number | undefined>([undefined]);
  subscribe('net.server.socket', (message) => accepted.add((message as { socket: Socket }).socket.remotePort));
  for (const name of ['net.client.socket', TLS_SOCKET_CHANNEL])
    subscribe(name, (message) => {
      const { socket } = message as { socket: Socket };
      socket.once('connect', () => own.add(socket.localPort));
    });
  return () => [...accepted].every((port) => own.has(port));
}
