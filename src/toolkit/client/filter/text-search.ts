/** Finds plain text in bytes, in upper or lower case, and also where JSON has escaped it. The bytes need not be valid UTF-8. */
import type { Steps } from '../../../base/steps.ts';
import type { SearchMatch } from '../../public/browse.ts';

export type Excerpt = Omit<SearchMatch, 'field'>;

const CHUNK_BYTES = 128 * 1024;
/** The length of an escape such as `\u00fc`. */
const CHARACTER_BYTES_MAX = 6;
const CONTEXT_LENGTHS = { before: 40, after: 160 } as const;

export class TextSearch {
  /** The console shows a space after a JSON member's name, which the stored bytes usually lack, so both forms match. */
  readonly #texts: readonly string[];
  /** Latin-1 decodes much faster than UTF-8, and the two agree on where ASCII text is. */
  readonly #encoding: 'latin1' | 'utf8';
  readonly #overlapBytes: number;
  /** Data that lacks this text has no escape that could hide a match. */
  readonly #escapeStart: string;

  constructor(text: string) {
    this.#encoding = Buffer.byteLength(text) === text.length ? 'latin1' : 'utf8';
    this.#texts = [...new Set([text, text.replace(/":\s+/g, '":')])].map(folded);
    this.#overlapBytes = CHARACTER_BYTES_MAX * (this.#texts[0]!.length + 1);
    this.#escapeStart = /["\\/\p{Cc}]/u.test(text) ? '\\' : '\\u';
  }

  *isIn(data: Buffer | string | null | undefined): Steps<boolean> {
    if (data === null || data === undefined) return false;
    for (let start = 0; start < data.length; start += CHUNK_BYTES) {
      if (start > 0) yield;
      const chunk = this.#chunk(data, start, this.#encoding);
      if (this.#has(chunk) || (chunk.includes(this.#escapeStart) && this.#has(unescaped(chunk)))) return true;
    }
    return false;
  }

  *excerpt(data: Buffer | string | null | undefined): Steps<Excerpt | null> {
    if (data === null || data === undefined) return null;
    for (let start = 0; start < data.length; start += CHUNK_BYTES) {
      if (start > 0) yield;
      const chunk = this.#chunk(data, start, 'utf8');
      const text = [unescaped(chunk), chunk].find((each) => this.#has(each));
      if (text === undefined) continue;
      const found = this.#texts.find((each) => folded(text).includes(each))!;
      const index = folded(text).indexOf(found);
      const [from, to] = [unfoldedIndex(text, index), unfoldedIndex(text, index + found.length)];
      const first = Math.max(0, from - CONTEXT_LENGTHS.before);
      const last = to + CONTEXT_LENGTHS.after;
      const hasMore = last < text.length || start + CHUNK_BYTES + this.#overlapBytes < data.length;
      return {
        before: `${start + first > 0 ? '…' : ''}${copyOf(text, first, from)}`,
        text: copyOf(text, from, to),
        after: `${copyOf(text, to, last)}${hasMore ? '…' : ''}`,
      };
    }
    return null;
  }

  #chunk(data: Buffer | string, start: number, encoding: BufferEncoding): string {
    const end = start + CHUNK_BYTES + this.#overlapBytes;
    return typeof data === 'string' ? data.slice(start, end) : data.toString(encoding, start, end);
  }

  #has(chunk: string): boolean {
    const lower = this.#encoding === 'latin1' ? chunk.toLowerCase() : folded(chunk);
    return this.#texts.some((each) => lower.includes(each));
  }
}

/** Sigma is the only letter whose lower case depends on its place in a word. */
function folded(text: string): string {
  return text.toLowerCase().replaceAll('ς', 'σ');
}

/** The dotted capital I is the only letter whose lower case is longer. */
function unfoldedIndex(text: string, foldedIndex: number): number {
  let index = 0;
  for (let length = 0; length < foldedIndex; index++) length += text[index] === 'İ' ? 2 : 1;
  return index;
}

function unescaped(text: string): string {
  return text.replace(/(?:\\(?:u[\da-fA-F]{4}|["\\/bfnrt])){1,1000}/g, (escapes) => JSON.parse(`"${escapes}"`));
}

/** A slice would keep the whole text in memory, and might split a surrogate pair. */
export function copyOf(text: string, start: number, end: number): string {
  return Buffer.from(text.slice(start, end).replace(/^[\udc00-\udfff]|[\ud800-\udbff]$/g, '')).toString();
}
