/** Parses the text of `--delimiter` and `--key-separator`, and the text between the tokens of `--format`. */
import { isUtf8 } from 'node:buffer';
import { InvalidArgumentError } from 'commander';

/** It is a Buffer only if its bytes are not UTF-8. */
export type Separator = string | Buffer;

const LETTERS: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', 0: '\0', '\\': '\\' };
const ESCAPE = /(\\[nrt0\\]|\\x[\da-fA-F]{1,2}|(?:\\u[\da-fA-F]{4})+)/;

/** Replaces the escapes for what is awkward or impossible to type in a shell. As in kcat, `\xff` is one byte. */
export function separator(text: string): Separator {
  const pieces = text.split(ESCAPE).map((piece, index) => (index % 2 === 0 ? Buffer.from(piece) : unescaped(piece)));
  const bytes = Buffer.concat(pieces);
  return isUtf8(bytes) ? bytes.toString() : bytes;
}

export function keySeparator(text: string): Separator {
  if (text === '') throw new InvalidArgumentError('It must not be empty.');
  return separator(text);
}

function unescaped(sequence: string): Buffer {
  if (sequence[1] === 'x') return Buffer.of(Number.parseInt(sequence.slice(2), 16));
  return Buffer.from(LETTERS[sequence[1]!] ?? String(JSON.parse(`"${sequence}"`)));
}
