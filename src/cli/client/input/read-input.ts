import { errorMessage } from '../../../base/error-text.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import { chunksOf } from './standard-input.ts';

/** Reads standard input until it ends or exceeds `bytesMax`, which the caller sees from the length. */
export async function readInput(
  input: AsyncIterable<Buffer> & { readonly isTTY?: boolean },
  bytesMax: number,
): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  try {
    for await (const chunk of chunksOf(input)) {
      chunks.push(chunk);
      size += chunk.length;
      if (size > bytesMax) break;
    }
  } catch (cause) {
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', `Cannot read standard input: ${errorMessage(cause)}.`, { cause });
  }
  return Buffer.concat(chunks);
}
