// Replaces the parts of a response that always differ between two brokers: generated ids, current timestamps and ports. Within a script,
// the same id always gets the same placeholder.

import { createHash } from 'node:crypto';
import { ONE_UUID, ZERO_UUID } from '../../../src/base/uuid.ts';
import * as header from '../../../src/wire/records/record-batch.ts';
import type { Fields, MessageSchema, Type } from '../../../src/wire/schema.ts';
import { includesVersion } from '../../../src/wire/versions.ts';
import type { Body } from '../../support/clients/raw-client.ts';
import { messagesOf, outerMessagesOf } from '../../support/old-messages.ts';

const HOUR_MS = 3_600_000;
const SHORT_BYTES = 200;
const DASHED_UUID = /[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/g;

export interface Known {
  readonly clusterId: string;
  readonly ports: readonly number[];
  readonly dataPath: string;
}

export class Normaliser {
  readonly #known: Known;
  /** Maps kind -> generated value -> its sequence number within that kind. */
  readonly #numbers = new Map<string, Map<string, number>>();
  /** Whether the current response describes the metadata log. */
  #ofQuorum = false;
  /** The message format of the current response, if it is v0 or v1. */
  #oldMagic: number | null = null;

  constructor(known: Known) {
    this.#known = known;
  }

  /** Returns the version's fields as plain JSON values, with the collections at `unordered` sorted. */
  normalise(schema: MessageSchema, version: number, body: Body, unordered: readonly string[]): unknown {
    this.#ofQuorum = schema.name === 'DescribeQuorumResponse';
    this.#oldMagic = schema.name === 'FetchResponse' && version < 4 ? Math.floor(version / 2) : null;
    const normalised = this.#fields(schema.fields, version, body);
    for (const path of unordered) sortAt(normalised, path.split('.'));
    return normalised;
  }

  #fields(fields: Fields, version: number, body: Body): Body {
    const result: Record<string, unknown> = {};
    for (const [name, { type, versions }] of Object.entries(fields)) {
      if (includesVersion(versions, version)) result[name] = this.#value(type, name, version, body[name]);
    }
    if (body['unknownTaggedFields'] !== undefined) result['unknownTaggedFields'] = body['unknownTaggedFields'];
    return result;
  }

  #value(type: Type, name: string, version: number, value: unknown): unknown {
    if (value === null || value === undefined) return null;
    switch (type.kind) {
      case 'array':
        return (value as unknown[]).map((element) => this.#value(type.element, name, version, element));
      case 'struct':
        return this.#fields(type.fields, version, value as Body);
      case 'uuid':
        return value === ZERO_UUID || value === ONE_UUID ? value : this.#nameOf('uuid', value as string);
      case 'string':
        // The broker generates this id for a member of a KIP-848 group.
        if (name === 'memberId' && /^[\w-]{22}$/.test(value as string)) return this.#nameOf('id', value as string);
        if (name === 'tokenId' && value !== '') return this.#nameOf('token', value as string);
        return this.#text(value as string);
      case 'bytes':
        return name === 'hmac' && (value as Buffer).length > 0 ? '<hmac>' : bytesText(value as Buffer);
      case 'records':
        if (this.#oldMagic !== null) return messageSet(this.#oldMagic, value as Buffer);
        return bytesText(this.#records(value as Buffer));
      case 'int64':
        return this.#int64(name, value as number);
      case 'uint16':
        // A quorum description contains the controller's port.
        return this.#ofQuorum || this.#known.ports.includes(value as number) ? '<port>' : value;
      case 'int32':
        // The exact throttle time depends on timing.
        if (name === 'throttleTimeMs' && (value as number) > 0) return '<a while>';
        if (name === 'port' && this.#known.ports.includes(value as number)) return '<port>';
        return name === 'sessionId' && value !== 0 ? this.#nameOf('session', String(value)) : value;
      default:
        return value;
    }
  }

  #int64(name: string, value: number): unknown {
    const ofMetadataLog = name === 'finalizedFeaturesEpoch' || (this.#ofQuorum && /Watermark$|EndOffset$/.test(name));
    if (ofMetadataLog && value >= 0) return '<offset>';
    // Other processes use the same disk.
    if ((name === 'usableBytes' || name === 'totalBytes') && value > 0) return '<bytes>';
    if (name === 'producerId' && value >= 0) return this.#nameOf('producer', String(value));
    return isAboutNow(value) ? '<now>' : value;
  }

  /** Renumbers the producer ids in the batches, because a transaction timeout may have used up an id on only one broker so far. */
  #records(drawn: Buffer): Buffer {
    const records = Buffer.from(drawn);
    let position = 0;
    while (position + header.RECORD_BATCH_OVERHEAD <= records.length) {
      const size = header.sizeInBytes(records, position);
      const isWhole = size >= header.RECORD_BATCH_OVERHEAD && position + size <= records.length;
      if (!isWhole || header.magic(records, position) !== header.CURRENT_MAGIC) break;
      const producerId = header.producerId(records, position);
      if (producerId >= 0 && header.crc(records, position) === header.computeCrc(records, position)) {
        header.setProducerId(records, position, this.#numberOf('producer', String(producerId)));
        header.updateCrc(records, position);
      }
      position += size;
    }
    return records;
  }

  #text(value: string): string {
    let text = value
      .replaceAll(this.#known.clusterId, '<cluster>')
      .replaceAll(this.#known.dataPath, '<data>')
      .replace(/127\.0\.0\.1:[0-9]+/g, '127.0.0.1:<port>');
    for (const uuid of this.#numbers.get('uuid')?.keys() ?? []) {
      text = text.replaceAll(uuid, this.#nameOf('uuid', uuid));
    }
    text = text.replace(/(?<=directoryId=|\(directory )[\w-]{22}/g, (id) => this.#nameOf('uuid', id));
    // Apache Kafka quotes its whole request object in some authorization errors.
    text = text.replace(/^Request Request\(.*\) needs \w+ permission/s, 'The request needs a permission');
    // Apache Kafka creates a streams group's topics in the background, and adds this only if the creation has already failed.
    text = text.replace(/(?<=^Internal topics are missing: \S+); Creation failed: \S+ \(Unable to replicate .*/s, '');
    // This matches the current time minus the largest int64.
    text = text.replace(/(?<=\D)-922337\d{13}\b/g, '<ages ago>');
    text = text.replace(/\b\d{13}\b/g, (digits) => (isAboutNow(Number(digits)) ? '<now>' : digits));
    return text.replace(DASHED_UUID, (id) => this.#nameOf('id', id));
  }

  #nameOf(kind: string, drawn: string): string {
    return `<${kind} ${this.#numberOf(kind, drawn)}>`;
  }

  #numberOf(kind: string, drawn: string): number {
    let numbers = this.#numbers.get(kind);
    if (numbers === undefined) {
      numbers = new Map();
      this.#numbers.set(kind, numbers);
    }
    const number = numbers.get(drawn) ?? numbers.size + 1;
    numbers.set(drawn, number);
    return number;
  }
}

/** The range is wide enough to include timestamp bounds of an hour before or after now. */
function isAboutNow(value: number): boolean {
  return Math.abs(value - Date.now()) <= 2 * HOUR_MS;
}

/**
 * Describes what a consumer reads, because two compressors write different bytes. Decoding checks the checksums. Consumers discard a
 * partial message at the end, unless it is all that they got, in which case they raise their fetch size.
 */
function messageSet(magic: number, set: Buffer): string {
  let end = 0;
  while (end + 12 <= set.length && end + header.sizeInBytes(set, end) <= set.length)
    end += header.sizeInBytes(set, end);
  if (end === 0) return set.length === 0 ? '' : '<partial message>';
  const whole = set.subarray(0, end);
  const wrappers = outerMessagesOf(magic, whole).filter(({ attributes }) => (attributes & 7) !== 0);
  return [...wrappers.map((wrapper) => ({ ...wrapper, value: null })), ...messagesOf(magic, whole)]
    .map(({ offset, attributes, timestamp, key, value }) => {
      const time = isAboutNow(Number(timestamp)) ? '<now>' : timestamp;
      return `${offset} ${attributes} ${time} ${key && bytesText(key)} ${value && bytesText(value)}`;
    })
    .join(', ');
}

function bytesText(bytes: Buffer): string {
  const text = bytes.toString('hex');
  if (text.length <= SHORT_BYTES) return text;
  return `${text.slice(0, SHORT_BYTES)}… (${bytes.length} bytes, SHA-1 ${createHash('sha1').update(bytes).digest('hex')})`;
}

/** Sorts the collection at a path, in which '*' is any index. */
function sortAt(value: unknown, path: readonly string[]): void {
  const [step, ...rest] = path;
  if (step === undefined) {
    const list = value as unknown[];
    const keyed = list.map((element) => ({ key: JSON.stringify(element), element }));
    keyed.sort((a, b) => (a.key < b.key ? -1 : 1));
    list.splice(0, list.length, ...keyed.map(({ element }) => element));
  } else if (step === '*') {
    for (const element of value as unknown[]) sortAt(element, rest);
  } else if (value !== null && (value as Body)[step] !== null && (value as Body)[step] !== undefined) {
    sortAt((value as Body)[step], rest);
  }
}

/** Returns the value at a path such as 'topics.0.errorCode', or undefined if there is none. */
export function valueAt(value: unknown, path: string): unknown {
  let found: unknown = value;
  for (const step of path.split('.')) found = (found as Record<string, unknown> | null | undefined)?.[step];
  return found;
}
