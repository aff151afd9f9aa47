/** Encodes a request and decodes its response without their length prefixes, for transport inside another message. */
import { decodeFrom, encodeInto } from '../../wire/codec.ts';
import type { Exchange } from '../../wire/node-client.ts';
import { Reader } from '../../wire/reader.ts';
import { requestHeader } from '../../wire/schema/request-header.ts';
import { responseHeader } from '../../wire/schema/response-header.ts';
import type { InputOf, MessageSchema, ValueOf } from '../../wire/schema.ts';
import { parseVersions } from '../../wire/versions.ts';
import { Writer } from '../../wire/writer.ts';

function isFlexible(schema: MessageSchema, apiVersion: number): boolean {
  const { min, max } = parseVersions(schema.flexibleVersions);
  return apiVersion >= min && apiVersion <= max;
}

export function encodeRequest<Req extends MessageSchema>(
  schema: Req,
  header: { readonly apiVersion: number; readonly clientId: string | null; readonly correlationId: number },
  body: InputOf<Req>,
): Buffer {
  const { apiVersion, clientId, correlationId } = header;
  const writer = new Writer();
  const requestApiKey = schema.apiKey ?? -1;
  const headerVersion = isFlexible(schema, apiVersion) ? 2 : 1;
  encodeInto(
    requestHeader,
    headerVersion,
    { requestApiKey, requestApiVersion: apiVersion, correlationId, clientId },
    writer,
  );
  encodeInto(schema, apiVersion, body, writer);
  return Buffer.concat(writer.chunks());
}

export function decodeResponse<Req extends MessageSchema, Res extends MessageSchema>(
  { request, response }: Exchange<Req, Res>,
  apiVersion: number,
  bytes: Buffer,
): ValueOf<Res> {
  const reader = new Reader(bytes);
  decodeFrom(responseHeader, isFlexible(request, apiVersion) ? 1 : 0, reader);
  return decodeFrom(response, apiVersion, reader);
}
