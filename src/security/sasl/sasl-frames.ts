/**
 * Decodes and encodes the SASL requests and responses of a login. SaslSession handles them itself, without the API
 * dispatch.
 */
import { decodeFrom, encodeInto } from '../../wire/codec.ts';
import { Reader } from '../../wire/reader.ts';
import { requestHeader } from '../../wire/schema/request-header.ts';
import { responseHeader } from '../../wire/schema/response-header.ts';
import type { InputOf, MessageSchema, ValueOf } from '../../wire/schema.ts';
import { parseVersions } from '../../wire/versions.ts';
import { Writer } from '../../wire/writer.ts';

export interface SaslRequest<Req extends MessageSchema, Res extends MessageSchema> {
  readonly version: number;
  readonly clientId: string | null;
  readonly body: ValueOf<Req>;
  readonly respond: (body: InputOf<Res>) => Buffer[];
}

const LENGTH_BYTES = 4;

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
    if (!includes(request.versions, version)) return null;
    const isFlexible = includes(request.flexibleVersions, version);
    const reader = new Reader(frame);
    const { correlationId, clientId } = decodeFrom(requestHeader, isFlexible ? 2 : 1, reader);
    const respond = (body: InputOf<Res>): Buffer[] => {
      const writer = new Writer();
      encodeInto(responseHeader, isFlexible ? 1 : 0, { correlationId }, writer);
      encodeInto(response, version, body, writer);
      return frameOf(Buffer.concat(writer.chunks()));
    };
    return { version, clientId, body: decodeFrom(request, version, reader), respond };
  } catch {
    return null;
  }
}

export function frameOf(payload: Buffer): Buffer[] {
  const frame = Buffer.alloc(LENGTH_BYTES + payload.length);
  frame.writeInt32BE(payload.length);
  payload.copy(frame, LENGTH_BYTES);
  return [frame];
}

/** Whether an ApiVersions response has no error. In every version, the code follows the length and the correlation id. */
export function isApiVersionsSuccess(response: readonly Buffer[]): boolean {
  return Buffer.concat(response, 10).readInt16BE(8) === 0;
}

function includes(versions: string, version: number): boolean {
  const { min, max } = parseVersions(versions);
  return version >= min && version <= max;
}
