/** Converts standard input to UTF-8 if an editor or a shell saved it as UTF-16. Other bytes pass through unchanged. */
import { encodingOf, strictDecoder, withoutMark } from '../../../base/text-file.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';

const MARK_BYTES_MAX = 3;

type Chunks = AsyncGenerator<Buffer, void>;

/** Removes the byte order mark, by which UTF-16 is recognized. */
export async function* asUtf8(input: AsyncIterable<Buffer>, remedy = 'Save it as UTF-8.'): Chunks {
  // A typed line must not wait for more input, so a line feed also ends the head.
  const { head, all } = await peek(input, (bytes) => bytes.length >= MARK_BYTES_MAX || bytes.includes('\n'));
  if (encodingOf(head) === 'utf-8') {
    for await (const chunk of all) yield chunk === head ? withoutMark(head) : chunk;
    return;
  }
  const decode = strictDecoder(
    head,
    (problem) => new TestkitError('OTTLA_INVALID_ARGUMENT', `The input ${problem}. ${remedy}`),
  );
  for await (const chunk of all) yield Buffer.from(decode(chunk, { stream: true }));
  yield Buffer.from(decode(Buffer.alloc(0), { stream: false }));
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
