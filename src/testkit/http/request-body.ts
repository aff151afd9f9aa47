/** Reads the body of a request within limits on its size and its time. */
import { isUtf8 } from 'node:buffer';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { unlessAborted, type Waits } from '../client/waiting.ts';
import type { Capacity } from './capacity.ts';
import { HttpError } from './responses.ts';

export const MIB = 1024 * 1024;
const BODY_TIMEOUT_MS = 30_000;
/** Each retained chunk has a few hundred bytes of overhead, and a client may send one byte at a time. */
const CHUNKS_MAX = 1024;

export interface BodyOptions extends Waits {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly bytesMax: number;
  /** The memory for the bodies of all requests. */
  readonly memory: Capacity;
}

/** Calls `use` with the body as text, without a byte order mark. The body's memory stays reserved until `use` ends. */
export async function withBody<T>(options: BodyOptions, use: (text: string) => Promise<T>): Promise<T> {
  const { request, response, bytesMax, memory, timer, signal } = options;
  if (Number(request.headers['content-length']) > bytesMax) throw tooLarge(bytesMax);
  if (!/^(identity)?$/i.test(request.headers['content-encoding'] ?? '')) {
    throw new HttpError(415, 'OTTLA_INVALID_ARGUMENT', 'The body must not be compressed.');
  }
  if (request.headers.expect !== undefined) response.writeContinue();
  const blocks: Buffer[] = [];
  let chunks: Buffer[] = [];
  let bytes = 0;
  let stopReading = (): void => undefined;
  const ended = new Promise<void>((resolve, reject) => {
    const deadline = timer.schedule(BODY_TIMEOUT_MS, () =>
      reject(new HttpError(408, 'OTTLA_TIMEOUT', `The body did not arrive within ${BODY_TIMEOUT_MS} ms.`)),
    );
    const onData = (chunk: Buffer): void => {
      try {
        if (bytes + chunk.length > bytesMax) throw tooLarge(bytesMax);
        memory.take(chunk.length);
      } catch (error) {
        reject(error);
        return;
      }
      bytes += chunk.length;
      if (chunks.push(chunk) < CHUNKS_MAX) return;
      blocks.push(Buffer.concat(chunks));
      chunks = [];
    };
    stopReading = () => {
      deadline.cancel();
      request.off('data', onData);
    };
    request.on('data', onData).once('end', resolve);
  });
  try {
    await unlessAborted(ended, signal).finally(stopReading);
    return await use(textOf(Buffer.concat([...blocks.splice(0), ...chunks.splice(0)])));
  } finally {
    memory.release(bytes);
  }
}

function textOf(body: Buffer): string {
  // Windows PowerShell writes files as UTF-16 with a byte order mark.
  if (body[0] === 0xff && body[1] === 0xfe) return body.toString('utf16le', 2);
  if (!isUtf8(body)) throw new HttpError(400, 'OTTLA_INVALID_ARGUMENT', 'The body is not valid UTF-8.');
  return body.toString().replace(/^\uFEFF/, '');
}

function tooLarge(bytesMax: number): HttpError {
  const message = `The body is larger than the limit of ${bytesMax / MIB} MiB. Send the data in several requests.`;
  return new HttpError(413, 'OTTLA_LIMIT_EXCEEDED', message);
}
