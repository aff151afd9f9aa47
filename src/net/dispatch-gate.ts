import type { ConnectionContext, Reply } from '../wire/connection-context.ts';
import type { Dispatch } from './connection.ts';

/**
 * A placeholder for a listener's dispatch function. It is needed because ports are bound before the components that
 * handle requests exist. No request arrives before `open`, because the socket server does not read from its connections
 * until the server itself is opened.
 */
export class DispatchGate {
  #dispatch: Dispatch | null = null;
  #onClosed: ((peer: ConnectionContext) => void) | undefined;

  /** `onClosed` is called for each connection that closes afterwards. */
  open(dispatch: Dispatch, onClosed?: (peer: ConnectionContext) => void): void {
    this.#dispatch = dispatch;
    this.#onClosed = onClosed;
  }

  readonly closed = (peer: ConnectionContext): void => this.#onClosed?.(peer);

  readonly dispatch = (frame: Buffer, peer: ConnectionContext): Reply | Promise<Reply> =>
    this.#dispatch === null ? { close: 'the broker is starting' } : this.#dispatch(frame, peer);
}
