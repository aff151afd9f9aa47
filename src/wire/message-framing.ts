/**
 * Frames requests and responses: an int32 length, a header and a body. The functions that read take a frame without its
 * length, as a connection delivers it. Those that write return chunks that reference record batches without a copy.
 */
import type { Steps } from '../base/steps.ts';
import { decodeFrom, encodeInSteps, encodeInto } from './codec.ts';
import type { Exchange } from './node-client.ts';
import { Reader } from './reader.ts';
import { apiVersionsRequest } from './schema/api-versions.ts';
import { type RequestHeader, requestHeader } from './schema/request-header.ts';
import { responseHeader } from './schema/response-header.ts';
import type { InputOf, MessageSchema, ValueOf } from './schema.ts';
import { parseVersions, type VersionRange } from './versions.ts';
import { Writer } from './writer.ts';

export const LENGTH_BYTES = 4;

/** What the framing of a response needs to know about its request. */
export interface RequestIdentity {
  readonly apiVersion: number;
  readonly correlationId: number;
}

export interface OutgoingHeader extends RequestIdentity {
  readonly clientId: string | null;
}

/** Parsing a range allocates, so it is done once per schema and not once per request. */
const flexibleRanges = new WeakMap<MessageSchema, VersionRange>();

function isFlexible(schema: MessageSchema, apiVersion: number): boolean {
  let range = flexibleRanges.get(schema);
  if (range === undefined) {
    range = parseVersions(schema.flexibleVersions);
    flexibleRanges.set(schema, range);
  }
  return apiVersion >= range.min && apiVersion <= range.max;
}

export function requestHeaderVersion(request: MessageSchema, apiVersion: number): number {
  return isFlexible(request, apiVersion) ? 2 : 1;
}

/** ApiVersions always uses version 0, because the client does not know the broker's versions yet. */
function responseHeaderVersion(schema: MessageSchema, apiVersion: number): number {
  return schema.apiKey !== apiVersionsRequest.apiKey && isFlexible(schema, apiVersion) ? 1 : 0;
}

export function frameRequest<Req extends MessageSchema>(
  request: Req,
  header: OutgoingHeader,
  body: InputOf<Req>,
): Buffer[] {
  return endFrame(writeRequest(beginFrame(), request, header, body));
}

/** Encodes a request without its length, for transport inside another message. */
export function encodeRequest<Req extends MessageSchema>(
  request: Req,
  header: OutgoingHeader,
  body: InputOf<Req>,
): Buffer {
  return writeRequest(new Writer(), request, header, body).toBuffer();
}

/** Leaves the reader at the start of the body. */
export function readRequestHeader(request: MessageSchema, apiVersion: number, reader: Reader): RequestHeader {
  return decodeFrom(requestHeader, requestHeaderVersion(request, apiVersion), reader);
}

export function frameResponse<Res extends MessageSchema>(
  response: Res,
  to: RequestIdentity,
  body: InputOf<Res>,
): Buffer[] {
  const writer = beginResponse(response, to);
  encodeInto(response, to.apiVersion, body, writer);
  return endFrame(writer);
}

/** A time-sliced version of `frameResponse`. */
export function* frameResponseInSteps<Res extends MessageSchema>(
  response: Res,
  to: RequestIdentity,
  body: InputOf<Res>,
): Steps<Buffer[]> {
  const writer = beginResponse(response, to);
  yield* encodeInSteps(response, to.apiVersion, body, writer);
  return endFrame(writer);
}

/** Returns a reader at the start of a response's body. Throws if the response belongs to another request. */
export function openResponse(request: MessageSchema, sent: RequestIdentity, frame: Buffer): Reader {
  const reader = new Reader(frame);
  const { correlationId } = decodeFrom(responseHeader, responseHeaderVersion(request, sent.apiVersion), reader);
  if (correlationId === sent.correlationId) return reader;
  throw new Error(`correlation id ${correlationId}, expected ${sent.correlationId}`);
}

/** Decodes the only response that its channel can carry, and therefore ignores the correlation id. */
export function decodeResponse<Req extends MessageSchema, Res extends MessageSchema>(
  { request, response }: Exchange<Req, Res>,
  apiVersion: number,
  frame: Buffer,
): ValueOf<Res> {
  const reader = new Reader(frame);
  decodeFrom(responseHeader, responseHeaderVersion(request, apiVersion), reader);
  return decodeFrom(response, apiVersion, reader);
}

/** Frames bytes that have no header, such as a SASL token after version 0 of SaslHandshake. */
export function frameBytes(payload: Buffer): Buffer[] {
  const writer = beginFrame();
  writer.raw(payload);
  return endFrame(writer);
}

function writeRequest<Req extends MessageSchema>(
  writer: Writer,
  request: Req,
  { apiVersion, correlationId, clientId }: OutgoingHeader,
  body: InputOf<Req>,
): Writer {
  const header = { requestApiKey: request.apiKey ?? -1, requestApiVersion: apiVersion, correlationId, clientId };
  encodeInto(requestHeader, requestHeaderVersion(request, apiVersion), header, writer);
  encodeInto(request, apiVersion, body, writer);
  return writer;
}

function beginResponse(response: MessageSchema, { apiVersion, correlationId }: RequestIdentity): Writer {
  const writer = beginFrame();
  encodeInto(responseHeader, responseHeaderVersion(response, apiVersion), { correlationId }, writer);
  return writer;
}

function beginFrame(): Writer {
  const writer = new Writer();
  writer.int32(0); // the length, known only at the end
  return writer;
}

function endFrame(writer: Writer): Buffer[] {
  const { size } = writer;
  const chunks = writer.chunks();
  chunks[0]!.writeInt32BE(size - LENGTH_BYTES, 0);
  return chunks;
}
