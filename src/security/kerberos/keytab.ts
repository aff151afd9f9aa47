/** Reads and writes keytab files in format 0x0502, which MIT, Heimdal, Java and Active Directory's ktpass all write. */
import { findType, type Key } from './encryption.ts';
import type { Principal } from './principal.ts';

export interface KeytabEntry extends Key {
  readonly principal: Principal;
  readonly version: number;
}

export interface Keytab {
  readonly entries: readonly KeytabEntry[];
  /** The encryption types of the entries that were skipped. */
  readonly unsupportedTypes: ReadonlySet<number>;
}

/** The message is a predicate for the file. */
export class KeytabError extends Error {
  override name = 'KeytabError';
}

const FORMAT = 0x0502;
const ENTRIES_MAX = 10_000;
const COMPONENTS_MAX = 32;
const NT_PRINCIPAL = 1;

class Cursor {
  rest: Buffer;

  constructor(bytes: Buffer) {
    this.rest = bytes;
  }

  take(length: number): Buffer {
    if (length > this.rest.length) throw new KeytabError('is truncated or damaged');
    const taken = this.rest.subarray(0, length);
    this.rest = this.rest.subarray(length);
    return taken;
  }

  number(length: number): number {
    return this.take(length).readUIntBE(0, length);
  }

  counted(): Buffer {
    return this.take(this.number(2));
  }
}

export function parseKeytab(bytes: Buffer): Keytab {
  const file = new Cursor(bytes);
  if (bytes.length < 2 || file.number(2) !== FORMAT) {
    throw new KeytabError(bytes.toString('latin1', 0, 3) === 'BQI' ? 'is still encoded in base64' : 'is not a keytab');
  }
  const entries: KeytabEntry[] = [];
  const unsupportedTypes = new Set<number>();
  for (let count = 0; file.rest.length >= 4; count++) {
    const size = file.take(4).readInt32BE();
    if (size === 0) break;
    if (count === ENTRIES_MAX) throw new KeytabError(`has more than ${ENTRIES_MAX} entries`);
    const entry = new Cursor(file.take(Math.abs(size)));
    // A negative size marks a deleted entry.
    if (size < 0) continue;
    const length = entry.number(2);
    if (length > COMPONENTS_MAX) throw new KeytabError('is damaged');
    const realm = entry.counted().toString();
    const components = Array.from({ length }, () => entry.counted().toString());
    // The name type and the timestamp are not needed.
    entry.take(8);
    const [shortVersion, typeId, key] = [entry.number(1), entry.number(2), entry.counted()];
    const version = (entry.rest.length >= 4 && entry.number(4)) || shortVersion;
    const type = findType(typeId);
    if (type === undefined) unsupportedTypes.add(typeId);
    else if (key.length !== type.keyBytes) throw new KeytabError('has a key of the wrong length');
    else entries.push({ principal: { components, realm }, version, type, bytes: key });
  }
  return { entries, unsupportedTypes };
}

export function encodeKeytab(entries: readonly KeytabEntry[]): Buffer {
  const number = (length: number, value: number): Buffer => {
    const bytes = Buffer.alloc(length);
    bytes.writeUIntBE(value, 0, length);
    return bytes;
  };
  const counted = (bytes: Buffer): Buffer[] => [number(2, bytes.length), bytes];
  const encoded = entries.flatMap(({ principal: { components, realm }, version, type, bytes }) => {
    const entry = Buffer.concat([
      number(2, components.length),
      ...[realm, ...components].flatMap((text) => counted(Buffer.from(text))),
      number(4, NT_PRINCIPAL),
      // The timestamp.
      number(4, 1),
      number(1, version & 0xff),
      number(2, type.id),
      ...counted(bytes),
      number(4, version),
    ]);
    return [number(4, entry.length), entry];
  });
  return Buffer.concat([number(2, FORMAT), ...encoded]);
}
