import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { decodeText } from '../../base/text-file.ts';
import { readFailure } from '../../config/sources/read-failure.ts';
import { readLimited } from '../../io/limited-read.ts';
import { ToolError } from './tool-error.ts';
import type { ToolOptions } from './tool-options.ts';

/** Reads a file or a pipe that an option names. */
export function readInputFile(path: string, bytesMax: number): Buffer {
  try {
    return readLimited(path, bytesMax);
  } catch (error) {
    throw new ToolError(`${path}: ${readFailure(error, 'This user')}`);
  }
}

/** Like `readInputFile`, for text. Kafka's tools accept bytes that are not UTF-8, so they are not refused. */
export function readInputText(path: string, bytesMax: number): string {
  return decodeText(readInputFile(path, bytesMax)).trimEnd();
}

/** Kafka's tools read a file of JSON or CSV as UTF-8 without a byte order mark. */
export function tolerateEncoding(options: ToolOptions, path: string, bytes: Buffer): void {
  if (getBOMEncoding(bytes) === null) return;
  options.tolerate(`the encoding of ${path}`, 'Save it as UTF-8 without a byte order mark.');
}
