/** The standard input of a managed process. It may begin with the options, and it closes when the launcher has gone. */
import type { Readable } from 'node:stream';
import { OPTIONS_BYTES_MAX, optionsTooLarge } from './json-options.ts';

const NEWLINE = 0x0a;

/** Resolves when the input has ended or failed. It discards all input that nothing else reads. */
export function inputClosed(input: Readable): Promise<void> {
  return new Promise((resolve) => {
    for (const event of ['end', 'error', 'close']) input.on(event, () => resolve());
    input.resume();
  });
}

/** Resolves with the bytes before the first newline, or with all bytes if the input ends without one. */
export function firstLine(input: Readable): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let size = 0;
    const finish = (): void => {
      input.off('data', add);
      if (size > OPTIONS_BYTES_MAX) reject(optionsTooLarge());
      else resolve(Buffer.concat(chunks));
      chunks.length = 0;
    };
    const add = (chunk: Buffer): void => {
      const end = chunk.indexOf(NEWLINE);
      chunks.push(end < 0 ? chunk : chunk.subarray(0, end));
      size += chunks.at(-1)!.length;
      if (end >= 0 || size > OPTIONS_BYTES_MAX) finish();
    };
    input.on('data', add);
    void inputClosed(input).then(finish);
  });
}
