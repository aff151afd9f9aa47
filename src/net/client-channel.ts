/** Tells `ottla run` who uses its broker, because a browser with the console is not a client of the command. */
import { channel } from 'node:diagnostics_channel';
import type { IncomingMessage } from 'node:http';
import type { ConnectionContext } from '../wire/connection-context.ts';

/** It is published once when a connection is ready to be read, and again with each of its HTTP requests. */
export interface ClientMessage {
  readonly peer: ConnectionContext;
  readonly request?: IncomingMessage;
  /** The connection was refused instead, because it sent neither TLS nor HTTP to a TLS listener. */
  readonly lacksTls?: true;
}

export const clientChannel = channel('ottla.client');
