/** Serves `GET /events` as server-sent events, by following the cursor of the `events` operation. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { pause, type Waits } from '../../../base/abortable-waits.ts';
import { startResponse, writePiece } from '../../http/responses.ts';
import { TestkitError } from '../../public/errors.ts';
import type { EventPage } from '../../public/events.ts';
import { errorJson } from './error-responses.ts';

/** A comment is sent after this long without an event, so that proxies and clients keep the connection open. */
const KEEP_ALIVE_MS = 15_000;
/** The time between two reads, which batches the events of a busy broker. */
const READ_INTERVAL_MS = 20;
const RECONNECT_DELAY_MS = 1000;

export interface EventStreamOptions extends Waits {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly input: object;
  /** Runs the operation. It checks the login and the permission each time, so a stream ends when either is lost. */
  readonly read: (input: object) => Promise<EventPage>;
}

export function wantsEventStream({ headers, method }: IncomingMessage): boolean {
  return method === 'GET' && headers.accept?.includes('text/event-stream') === true;
}

/** Rejects if the first read fails. A later failure is sent as an `error` event, which ends the stream. */
export async function streamEvents(options: EventStreamOptions): Promise<void> {
  const { request, response, input, read } = options;
  const lastEventId = request.headers['last-event-id'];
  let page = await read({ ...input, ...(lastEventId ? { after: lastEventId } : {}), waitMs: 0 });
  startResponse(response, 200, { 'content-type': 'text/event-stream; charset=utf-8' });
  response.write(`retry: ${RECONNECT_DELAY_MS}\n\n`);
  try {
    for (;;) {
      await writePiece(response, messagesOf(page), options);
      await pause(options, READ_INTERVAL_MS);
      page = await read({ ...input, limit: undefined, after: page.cursor, waitMs: KEEP_ALIVE_MS });
    }
  } catch (error) {
    if (!(error instanceof TestkitError)) throw error;
    response.end(`event: error\ndata: ${errorJson(error)}\n\n`);
  }
}

/** A cursor stands for a whole page, so only the page's last message has an ID. */
function messagesOf({ events, cursor }: EventPage): string {
  const messages = events.map((event) => `data: ${JSON.stringify(event)}\n`);
  return `${messages.join('\n') || ': keep-alive\n'}id: ${cursor}\n\n`;
}
