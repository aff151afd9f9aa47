import type { Dispatch } from '../net/connection.ts';
import type { ConnectionContext, Reply } from '../wire/connection-context.ts';

/**
 * Stands in for the broker's dispatch while sockets are bound, because ports are known before the parts that answer exist.
 * Connections are not read from until the socket server is opened, so nothing asks before `open`.
 */
export class DispatchGate {
  #dispatch: Dispatch | null = null;
  #onClosed: ((peer: ConnectionContext) => void) | undefined;

  /** `onClosed` is called for each connection that closes from now on. */
  open(dispatch: Dispatch, onClosed?: (peer: ConnectionContext) => void): void {
    this.#dispatch = dispatch;
    this.#onClosed = onClosed;
  }

  readonly closed = (peer: ConnectionContext): void => this.#onClosed?.(peer);

  readonly dispatch = (frame: Buffer, peer: ConnectionContext): Reply | Promise<Reply> =>
    this.#dispatch === null ? { close: 'the broker is starting' } : this.#dispatch(frame, peer);
}
