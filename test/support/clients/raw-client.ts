// Sends raw requests on a plain socket: any API, any version, and malformed bodies too. It uses Ottla's codec, which other tests check
// against the bytes of the official classes.

import { connect, type Socket } from 'node:net';
import { withOldVersions } from '../../../src/releases/old-clients/schemas.ts';
import { decodeFrom, encodeInto } from '../../../src/wire/codec.ts';
import { errorCode } from '../../../src/wire/errors.ts';
import { Reader } from '../../../src/wire/reader.ts';
import { requestHeader } from '../../../src/wire/schema/request-header.ts';
import { responseHeader } from '../../../src/wire/schema/response-header.ts';
import type { Fields, MessageSchema, Type } from '../../../src/wire/schema.ts';
import { includesVersion, parseVersions } from '../../../src/wire/versions.ts';
import { Writer } from '../../../src/wire/writer.ts';
import { allSchemas } from '../schemas.ts';

const schemas = await allSchemas();

/** A message body, whose fields the schema defines. */
export type Body = { readonly [field: string]: unknown };

export interface RawRequest {
  /** `Fetch`, `CreateTopics`, … */
  readonly api: string;
  readonly version: number;
  /** Fields that the version lacks are left out, so that one body serves all versions. */
  readonly body?: Body;
  readonly clientId?: string | null;
  /** Hex bytes that replace the body. */
  readonly rawBody?: string;
  /** Hex bytes to append to the body. */
  readonly trailing?: string;
  /** The number of bytes to remove from the end of the body. */
  readonly cut?: number;
  /** Hex bytes of an unknown tagged field (tag 77) in the request header. */
  readonly headerTag?: string;
  /** Hex bytes that replace the whole frame, including the size prefix. */
  readonly rawFrame?: string;
}

/** The outcome of a request. */
export type RawAnswer =
  | { readonly kind: 'answer'; readonly body: Body }
  | { readonly kind: 'closed' }
  /** No response arrived, but a later request on the connection got one. */
  | { readonly kind: 'unanswered' }
  /** No response arrived within the timeout. */
  | { readonly kind: 'silence' };

export function schemaOf(name: string): MessageSchema {
  const schema = schemas.get(name);
  if (schema === undefined) throw new Error(`there is no message ${name}`);
  return schema;
}

/** Returns the schema that has this version, even if Kafka 4.0 removed it. */
function schemaAt(name: string, version: number): MessageSchema {
  const schema = schemaOf(name);
  return version < parseVersions(schema.versions).min ? withOldVersions(schema) : schema;
}

/** The stable versions of an API, ascending. */
export function versionsOf(api: string): number[] {
  const schema = schemaOf(`${api}Request`);
  const { min, max } = parseVersions(schema.versions);
  const count = max - min + (schema.latestVersionUnstable ? 0 : 1);
  return Array.from({ length: count }, (_, i) => min + i);
}

const UNKNOWN_TAG = 77;

interface Waiting {
  readonly request: RawRequest;
  readonly resolve: (answer: RawAnswer) => void;
}

/** One connection, on which requests may be pipelined. */
export class RawConnection {
  readonly #socket: Socket;
  readonly #waiting = new Map<number, Waiting>();
  #received: Buffer = Buffer.alloc(0);
  readonly #chunks: Buffer[] = [];
  #missingBytes = 0;
  #correlationId = 0;
  #closed = false;

  private constructor(socket: Socket) {
    this.#socket = socket;
    socket.on('data', (data: Buffer) => this.#receive(data));
    socket.on('error', () => undefined); // 'close' follows
    socket.on('close', () => {
      this.#closed = true;
      for (const { resolve } of this.#waiting.values()) resolve({ kind: 'closed' });
      this.#waiting.clear();
    });
  }

  static open(address: { host: string; port: number }): Promise<RawConnection> {
    return new Promise((resolve, reject) => {
      const socket = connect({ ...address, noDelay: true });
      socket.once('error', reject);
      socket.once('connect', () => {
        socket.removeListener('error', reject);
        resolve(new RawConnection(socket));
      });
    });
  }

  get closed(): boolean {
    return this.#closed;
  }

  close(): void {
    this.#closed = true;
    this.#socket.destroy();
  }

  /** Sends immediately. Rejects only if the response does not match its schema. */
  send(request: RawRequest, silenceMs = 60_000): Promise<RawAnswer> {
    if (this.#closed) return Promise.resolve({ kind: 'closed' });
    const correlationId = ++this.#correlationId;
    const frame =
      request.rawFrame === undefined ? encodeRequest(request, correlationId) : Buffer.from(request.rawFrame, 'hex');
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        this.#waiting.delete(correlationId);
        resolve({ kind: 'silence' });
      }, silenceMs);
      this.#waiting.set(correlationId, {
        request,
        resolve: (answer) => {
          clearTimeout(timer);
          resolve(answer);
        },
      });
      this.#socket.write(frame);
    });
  }

  #receive(data: Buffer): void {
    // The chunks of a large response are joined only once, when it is complete.
    this.#chunks.push(data);
    this.#missingBytes -= data.length;
    if (this.#missingBytes > 0) return;
    this.#received = Buffer.concat([this.#received, ...this.#chunks.splice(0)]);
    for (;;) {
      if (this.#received.length < 4) return;
      const end = 4 + this.#received.readInt32BE(0);
      this.#missingBytes = end - this.#received.length;
      if (this.#missingBytes > 0) return;
      this.#answer(this.#received.subarray(4, end));
      this.#received = this.#received.subarray(end);
    }
  }

  #answer(frame: Buffer): void {
    const correlationId = frame.readInt32BE(0);
    // Responses arrive in request order, so earlier pending requests will never get one.
    for (const [earlier, { resolve }] of this.#waiting) {
      if (earlier >= correlationId) break;
      this.#waiting.delete(earlier);
      resolve({ kind: 'unanswered' });
    }
    const waiting = this.#waiting.get(correlationId);
    if (waiting === undefined) return;
    this.#waiting.delete(correlationId);
    waiting.resolve({ kind: 'answer', body: decodeResponse(waiting.request, frame) });
  }
}

export function encodeRequest(request: RawRequest, correlationId: number): Buffer {
  const schema = schemaOf(`${request.api}Request`);
  const writer = new Writer();
  writer.int32(0); // the size, known only at the end
  const flexible = includesVersion(schema.flexibleVersions, request.version);
  encodeInto(
    requestHeader,
    flexible ? 2 : 1,
    {
      requestApiKey: schema.apiKey ?? -1,
      requestApiVersion: request.version,
      correlationId,
      clientId: request.clientId === undefined ? 'differential' : request.clientId,
      ...(request.headerTag === undefined
        ? {}
        : { unknownTaggedFields: [{ tag: UNKNOWN_TAG, data: Buffer.from(request.headerTag, 'hex') }] }),
    },
    writer,
  );
  // An unknown version is sent with the body of the newest known version.
  const known = Math.min(request.version, parseVersions(schema.versions).max);
  writer.raw(
    request.rawBody === undefined
      ? encodeBody(request.api, known, request.body ?? {})
      : Buffer.from(request.rawBody, 'hex'),
  );
  let frame = writer.toBuffer();
  if (request.cut !== undefined) frame = frame.subarray(0, frame.length - request.cut);
  if (request.trailing !== undefined) frame = Buffer.concat([frame, Buffer.from(request.trailing, 'hex')]);
  frame.writeInt32BE(frame.length - 4, 0);
  return frame;
}

/** A request's body; fields that the version lacks are left out. */
export function encodeBody(api: string, version: number, body: Body): Buffer {
  const schema = withOldVersions(schemaOf(`${api}Request`));
  const writer = new Writer();
  encodeInto(schema, version, pruneFields(schema.fields, version, body), writer);
  return writer.toBuffer();
}

export function decodeResponse(request: RawRequest, frame: Buffer): Body {
  const schema = schemaAt(`${request.api}Response`, request.version);
  const reader = new Reader(frame);
  const isApiVersions = request.api === 'ApiVersions';
  decodeFrom(
    responseHeader,
    !isApiVersions && includesVersion(schema.flexibleVersions, request.version) ? 1 : 0,
    reader,
  );
  // The response to an unsupported version of ApiVersions uses version 0 (KIP-511).
  const isFallback = isApiVersions && frame.readInt16BE(4) === errorCode('UNSUPPORTED_VERSION');
  const version = isFallback ? 0 : request.version;
  const body = decodeFrom(schema, version, reader) as Body;
  if (reader.remaining !== 0)
    throw new Error(`${request.api} v${version}: ${reader.remaining} trailing bytes after the response`);
  return body;
}

/** The body without the fields that the version lacks. Throws for a field that no version has. */
function pruneFields(fields: Fields, version: number, body: Body): Body {
  const kept: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(body)) {
    const field = fields[name];
    if (name === 'unknownTaggedFields') {
      kept[name] = value;
      continue;
    }
    if (field === undefined) throw new Error(`there is no field ${name}`);
    if (includesVersion(field.versions, version)) kept[name] = pruneValue(field.type, version, value);
  }
  return kept;
}

function pruneValue(type: Type, version: number, value: unknown): unknown {
  if (value === null || value === undefined) return value;
  if (type.kind === 'array') return (value as unknown[]).map((element) => pruneValue(type.element, version, element));
  if (type.kind === 'struct') return pruneFields(type.fields, version, value as Body);
  return value;
}
