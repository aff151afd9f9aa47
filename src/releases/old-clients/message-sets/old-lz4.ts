/**
 * In message format v0, Kafka computes the header checksum of an LZ4 frame over the magic number too (KIP-57). Clients
 * expect that checksum in v0, and a broker accepts any.
 */
import { xxHash32 } from '../../../wire/records/xx-hash32.ts';

const FLAGS_POSITION = 4;
const CONTENT_SIZE_FLAG = 0x08;

/** Returns a copy of the frame that a standard reader accepts. */
export function withStandardChecksum(frame: Buffer): Buffer {
  const copy = Buffer.from(frame);
  setChecksum(copy, FLAGS_POSITION);
  return copy;
}

export function setOldChecksum(frame: Buffer): void {
  setChecksum(frame, 0);
}

function setChecksum(frame: Buffer, start: number): void {
  const position = ((frame[FLAGS_POSITION] ?? 0) & CONTENT_SIZE_FLAG) === 0 ? 6 : 14;
  if (position < frame.length) frame[position] = (xxHash32(frame, start, position) >>> 8) & 0xff;
}
