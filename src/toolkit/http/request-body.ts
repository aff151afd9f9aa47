/** Reads the body of a request within limits on its size and its time. */
import { isUtf8 } from 'node:buffer';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { unlessAborted, type Waits } from '../../base/abortable-waits.ts';
import type { Steps } from '../../base/steps.ts';
import { strictDecoder, withoutMark } from '../../base/text-file.ts';
import { BYTES_PER_STEP } from '../json/json-literals.ts';
import { HttpError } from './responses.ts';

export const MIB = 1024 * 1024;
const BODY_TIMEOUT_MS = 30_000;
/** Each retained chunk has a few hundred bytes of overhead, and a client may send one byte at a time. */
const CHUNKS_MAX = 1024;

export interface BodyOptions extends Waits {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly bytesMax: number;
  /** Receives the size of each chunk, and throws if there is no memory for it. */
  readonly reserve: (bytes: number) => void;
}

export async function readBody({ request, response, bytesMax, reserve, timer, signal }: BodyOptions): Promise<Buffer> {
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
        reserve(chunk.length);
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
  await unlessAborted(ended, signal).finally(stopReading);
  return Buffer.concat([...blocks.splice(0), ...chunks.splice(0)]);
}

/** Returns the body as UTF-8 without a byte order mark. A file from Windows PowerShell is UTF-16. */
export function* utf8Of(body: Buffer, reserve: BodyOptions['reserve']): Steps<Buffer> {
  if (isUtf8(body)) return withoutMark(body);
  const decode = strictDecoder(body, (problem) => new HttpError(400, 'OTTLA_INVALID_ARGUMENT', `The body ${problem}.`));
  const parts: Buffer[] = [];
  for (let start = 0; start < body.length; start += BYTES_PER_STEP) {
    const end = start + BYTES_PER_STEP;
    const part = Buffer.from(decode(body.subarray(start, end), { stream: end < body.length }));
    reserve(part.length);
    parts.push(part);
    yield;
  }
  return Buffer.concat(parts);
}

function tooLarge(bytesMax: number): HttpError {
  const message = `The body is larger than the limit of ${bytesMax / MIB} MiB. Send the data in several requests.`;
  return new HttpError(413, 'OTTLA_LIMIT_EXCEEDED', message);
}
