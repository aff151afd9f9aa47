/** Decodes a properties file as editors save it: UTF-8 or UTF-16, with or without a byte order mark, or ISO-8859-1. */
import { isUtf8 } from 'node:buffer';
import { ConfigError } from '../config-key.ts';

export function decodeProperties(bytes: Buffer): string {
  // This removes byte order marks, which appear mid-text in concatenated files, and DOS's end-of-file mark, Ctrl-Z.
  const text = decode(bytes).replaceAll('\ufeff', '').replaceAll('\x1a', '');
  if (text.includes('\0')) throw new ConfigError('it is not text in UTF-8, UTF-16 or ISO-8859-1');
  return text;
}

/** Returns null if the bytes are not UTF-16. The text must begin with a byte order mark or an ASCII character. */
export function decodeUtf16(bytes: Buffer): string | null {
  const [first, second] = bytes;
  const pairs = bytes.subarray(0, bytes.length - (bytes.length % 2));
  // UTF-16 without a byte order mark is recognized by a zero byte in the first character, which is always ASCII.
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return pairs.toString('utf16le');
  if ((first === 0xfe && second === 0xff) || (first === 0 && second !== 0)) {
    return Buffer.from(pairs).swap16().toString('utf16le');
  }
  return null;
}

function decode(bytes: Buffer): string {
  const utf16 = decodeUtf16(bytes);
  if (utf16 !== null) return utf16;
  if (isUtf8(bytes)) return bytes.toString('utf8');
  return bytes.toString('latin1').replace(/^\xef\xbb\xbf/, '');
}
