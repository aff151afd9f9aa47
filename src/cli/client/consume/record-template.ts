/** Parses the format string of `ottla consume --format`. */
import { InvalidArgumentError } from 'commander';
import { BINARY_FORMATS, type BinaryFormat } from '../../../base/binary-formats.ts';
import { quoted } from '../../../base/phrases.ts';
import { type Separator, separator } from '../flags/separators.ts';

export const FIELDS = ['topic', 'partition', 'offset', 'timestamp', 'headers', 'key', 'value'] as const;
export type Field = (typeof FIELDS)[number];

export interface Token {
  readonly field: Field | 'timestampMs' | 'keySize' | 'valueSize';
  /** Selects the value of the last header with this name. */
  readonly header?: string | undefined;
  readonly format?: BinaryFormat | undefined;
}

export type Template = readonly (Separator | Token)[];

export function isToken(part: Separator | Token): part is Token {
  return typeof part !== 'string' && !Buffer.isBuffer(part);
}

/** Where kcat and rpk have different letters for a field, both work. `%T` and `%h` have kcat's meaning. */
const TOKENS: Readonly<Record<string, Token['field']>> = {
  t: 'topic',
  p: 'partition',
  o: 'offset',
  k: 'key',
  K: 'keySize',
  s: 'value',
  v: 'value',
  S: 'valueSize',
  V: 'valueSize',
  T: 'timestampMs',
  d: 'timestampMs',
  h: 'headers',
};

export const TOKENS_HELP =
  'The tokens of --format are %t topic, %p partition, %o offset, %T timestamp, %k key, %s value,\n' +
  '%K and %S their sizes, %h headers, %h[name] one header, and %% a percent sign.';

export function parseTemplate(text: string): Template {
  const pieces = text.matchAll(/[^%]+|%(?<literal>[%{}])|%(?:h\[(?<header>[^\]]*)\]|.?)(?:\{(?<modifier>[^}]*)\})?/gsu);
  const template = [...pieces].map(({ 0: piece, groups = {} }) =>
    piece.startsWith('%')
      ? (groups['literal'] ?? tokenOf(piece, groups['header'], groups['modifier']))
      : separator(piece),
  );
  if (template.some(isToken)) return template;
  throw new InvalidArgumentError("It must have a token, as in '%k %s\\n'. For JSON, use --json.");
}

function tokenOf(piece: string, header: string | undefined, modifier: string | undefined): Token {
  const field = TOKENS[piece.charAt(1)];
  if (field === undefined)
    throw new InvalidArgumentError(`${quoted(piece)} is not a token. ${TOKENS_HELP.replace('\n', ' ')}`);
  const hasBytes = field === 'key' || field === 'value' || header !== undefined;
  const format = BINARY_FORMATS.find((each) => hasBytes && each === modifier);
  if (format === modifier) return { field, header, format };
  throw new InvalidArgumentError(
    `${quoted(piece)} is not supported. %k, %s and %h[name] take one of ${BINARY_FORMATS.join(', ')} in braces. Write %{ for a brace after a token.`,
  );
}
