/** Converts standard input to UTF-8 if an editor or a shell saved it as UTF-16. Other bytes pass through unchanged. */
import { TestkitError } from '../../toolkit/public/errors.ts';

const UTF8_MARK = Buffer.from('\ufeff');
const UTF32_MARKS = [Buffer.of(0xff, 0xfe, 0, 0), Buffer.of(0, 0, 0xfe, 0xff)];
const HEAD_BYTES = 4;

type Chunks = AsyncGenerator<Buffer, void>;

/**
 * Removes the byte order mark. UTF-16 is recognized by that mark. If the input `isJson`, it begins with an ASCII
 * character, so a zero byte also reveals UTF-16.
 */
export async function* asUtf8(
  input: AsyncIterable<Buffer>,
  { isJson, remedy = 'Save it as UTF-8.' }: { readonly isJson: boolean; readonly remedy?: string },
): Chunks {
  // A typed line must not wait for more input, so a line feed also ends the head.
  const { head, all } = await peek(input, (bytes) => bytes.length >= HEAD_BYTES || bytes.includes('\n'));
  const beginsWith = (mark: Buffer): boolean => head.subarray(0, mark.length).equals(mark);
  const [first, second] = head;
  if (UTF32_MARKS.some(beginsWith)) throw unreadable('is UTF-32', remedy);
  const isLittleEndian = (first === 0xff && second === 0xfe) || (isJson && first !== 0 && second === 0);
  const isBigEndian = (first === 0xfe && second === 0xff) || (isJson && first === 0 && second !== 0);
  if (isLittleEndian || isBigEndian) return yield* fromUtf16(all, isBigEndian ? 'utf-16be' : 'utf-16le', remedy);
  let skipped = beginsWith(UTF8_MARK) ? UTF8_MARK.length : 0;
  for await (const chunk of all) {
    yield chunk.subarray(skipped);
    skipped = 0;
  }
}

/** Reads until `isEnough` accepts the bytes so far, or the input ends. `all` yields the whole input, `head` first. */
export async function peek(
  input: AsyncIterable<Buffer>,
  isEnough: (head: Buffer) => boolean,
): Promise<{ head: Buffer; all: Chunks }> {
  const chunks = (async function* () {
    yield* input;
  })();
  let head: Buffer = Buffer.alloc(0);
  while (!isEnough(head)) {
    const { done, value } = await chunks.next();
    if (done === true) break;
    head = Buffer.concat([head, value]);
  }
  async function* all(): Chunks {
    try {
      yield head;
      yield* chunks;
    } finally {
      await chunks.return();
    }
  }
  return { head, all: all() };
}

async function* fromUtf16(input: Chunks, encoding: 'utf-16be' | 'utf-16le', remedy: string): Chunks {
  const decoder = new TextDecoder(encoding, { fatal: true });
  const decode = (chunk?: Buffer): Buffer => {
    try {
      return Buffer.from(decoder.decode(chunk, { stream: chunk !== undefined }));
    } catch {
      throw unreadable('begins like UTF-16, but is not valid UTF-16', remedy);
    }
  };
  for await (const chunk of input) yield decode(chunk);
  yield decode();
}

function unreadable(problem: string, remedy: string): TestkitError {
  return new TestkitError('OTTLA_INVALID_ARGUMENT', `The input ${problem}. ${remedy}`);
}
