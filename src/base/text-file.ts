/**
 * Decodes a user's text as UTF-8, or as UTF-16 if its byte order mark says so, because Windows PowerShell saves files
 * that way. Every text file of a user is decoded here, which test/unit/tidy-reads.test.ts checks.
 */
import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';

export const NOT_TEXT_PROBLEM = 'has a NUL or Ctrl-Z character';

/** UTF-32 and UTF-16 without a mark can pass for another encoding, but then have NULs. DOS ended files with Ctrl-Z. */
export function hasNulOrCtrlZ(text: string): boolean {
  return text.includes('\0') || text.includes('\x1a');
}

/** `head` is the start of the text. */
export function encodingOf(head: Buffer): 'utf-8' | 'utf-16le' | 'utf-16be' {
  return getBOMEncoding(head) ?? 'utf-8';
}

/** Returns UTF-8 without its byte order mark, in the same memory. */
export function withoutMark(utf8: Buffer): Buffer {
  return getBOMEncoding(utf8) === 'utf-8' ? utf8.subarray(3) : utf8;
}

/**
 * Returns a function that decodes the chunks of a text in order. It refuses a legacy encoding, because the bytes do not
 * say which one they use. `errorOf` gets a phrase such as "is not valid UTF-8".
 */
export function strictDecoder(
  head: Buffer,
  errorOf: (problem: string) => Error,
): (chunk: Buffer, options: { readonly stream: boolean }) => string {
  const decoder = new TextDecoder(encodingOf(head), { fatal: true });
  return (chunk, options) => {
    let text: string;
    try {
      text = decoder.decode(chunk, options);
    } catch {
      throw errorOf(`is not valid ${decoder.encoding.toUpperCase()}`);
    }
    if (hasNulOrCtrlZ(text)) throw errorOf(NOT_TEXT_PROBLEM);
    return text;
  };
}

/** Returns the text without trailing whitespace. `errorOf` gets the cause and the remedy, without a final period. */
export function decodeTextFile(bytes: Buffer, errorOf: (line: number, problem: string) => Error): string {
  const decode = strictDecoder(bytes, (problem) => errorOf(badLine(bytes), `the text ${problem}. Save it as UTF-8`));
  return decode(bytes, { stream: false }).trimEnd();
}

/**
 * Decodes a file in another program's format. Invalid bytes become U+FFFD, as in Java, so a comment in a legacy encoding
 * does no harm. Whitespace stays, because it can belong to a secret.
 */
export function decodeText(bytes: Buffer): string {
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
}

function badLine(bytes: Buffer): number {
  for (const [number, line] of numberedLines(decodeText(bytes))) {
    if (line.includes('\ufffd') || hasNulOrCtrlZ(line)) return number;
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
