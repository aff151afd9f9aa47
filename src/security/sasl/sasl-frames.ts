/**
 * Decodes and encodes the SASL requests and responses of a login. SaslSession handles them itself, without the API
 * dispatch.
 */
import { decodeFrom } from '../../wire/codec.ts';
import { frameResponse, readRequestHeader } from '../../wire/message-framing.ts';
import { Reader } from '../../wire/reader.ts';
import type { InputOf, MessageSchema, ValueOf } from '../../wire/schema.ts';
import { includesVersion } from '../../wire/versions.ts';

export interface SaslRequest<Req extends MessageSchema, Res extends MessageSchema> {
  readonly version: number;
  readonly clientId: string | null;
  readonly body: ValueOf<Req>;
  readonly respond: (body: InputOf<Res>) => Buffer[];
}

/** Returns -1 if the frame is too short to contain an API key. */
export function apiKeyOf(frame: Buffer): number {
  return frame.length < 2 ? -1 : (frame[0]! << 8) | frame[1]!;
}

/** Returns null if the frame is malformed or has an unsupported version. */
export function readRequest<Req extends MessageSchema, Res extends MessageSchema>(
  request: Req,
  response: Res,
  frame: Buffer,
): SaslRequest<Req, Res> | null {
  try {
    const version = frame.readInt16BE(2);
    if (!includesVersion(request.versions, version)) return null;
    const reader = new Reader(frame);
    const { correlationId, clientId } = readRequestHeader(request, version, reader);
    const respond = (body: InputOf<Res>): Buffer[] =>
      frameResponse(response, { apiVersion: version, correlationId }, body);
    return { version, clientId, body: decodeFrom(request, version, reader), respond };
  } catch {
    return null;
  }
}

/** Whether an ApiVersions response has no error. In every version, the code follows the length and the correlation id. */
export function isApiVersionsSuccess(response: readonly Buffer[]): boolean {
  return Buffer.concat(response, 10).readInt16BE(8) === 0;
}
