/**
 * Decodes a text file as editors and shells save it. Every text file of a user is decoded here, which
 * test/unit/tidy-reads.test.ts checks.
 */
import { isUtf8 } from 'node:buffer';

const DOS_END_OF_FILE = '\x1a';

/**
 * Returns the text without its byte order mark, trailing whitespace and DOS's end-of-file mark. Returns null if it is
 * neither UTF-8 nor UTF-16: the bytes do not say which legacy encoding they use, and a wrong guess would silently change
 * the content.
 */
export function decodeTextFile(bytes: Buffer): string | null {
  const decoded = decodeUtf16(bytes) ?? (isUtf8(bytes) ? bytes.toString() : null);
  if (decoded === null) return null;
  const text = decoded.replace(/^\ufeff+/, '').trimEnd();
  return text.endsWith(DOS_END_OF_FILE) ? text.slice(0, -1) : text;
}

/**
 * Returns the text without its byte order mark, and changes nothing else, because whitespace can belong to a secret.
 * Bytes that are neither UTF-16 nor UTF-8 become U+FFFD, as in Java, so a comment in a legacy encoding does no harm.
 */
export function decodeText(bytes: Buffer): string {
  return (decodeUtf16(bytes) ?? bytes.toString()).replace(/^\ufeff+/, '');
}

/** Whether a program that knows neither UTF-16 nor byte order marks reads the same text as `decodeText`. */
export function isUnmarkedUtf8(bytes: Buffer): boolean {
  return decodeText(bytes) === bytes.toString();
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

/** Returns the number of the first line that is not UTF-8, in bytes that `decodeTextFile` has refused. */
export function undecodableLine(bytes: Buffer): number {
  for (const [number, line] of numberedLines(bytes.toString('latin1'))) {
    if (/[\x80-\xff]/.test(line) && !isUtf8(Buffer.from(line, 'latin1'))) return number;
  }
  return 1;
}

/** Yields the lines that are not empty, one by one. A line ends with any number of CRs and an LF, or with one CR. */
export function* numberedLines(text: string): Generator<[number: number, line: string]> {
  let number = 1;
  let end = 0;
  for (const { 0: line, index: start } of text.matchAll(/[^\r\n]+/g)) {
    let returns = 0;
    for (let at = end; at < start; at++) {
      if (text[at] === '\r') returns++;
      else {
        number++;
        returns = 0;
      }
    }
    number += returns;
    end = start + line.length;
    yield [number, line];
  }
}
