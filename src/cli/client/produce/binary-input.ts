/** The inverse of `formatBinary`, for the `--key-format`, `--value-format` and `--header-format` of `ottla produce`. */
import type { BinaryFormat } from '../../../base/binary-formats.ts';
import { quoted } from '../../../base/phrases.ts';
import { runToCompletion } from '../../../base/steps.ts';
import { bytesOfBase64 } from '../../../toolkit/json/json-literals.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';

interface Syntax {
  readonly rule: string;
  /** Returns null if the text breaks the rule. */
  readonly parse: (text: string) => Buffer | null;
}

const SYNTAXES: Readonly<Record<BinaryFormat, Syntax>> = {
  int16: integer(16),
  int32: integer(32),
  int64: integer(64),
  double: { rule: 'a 64-bit floating-point number, such as -1.5e3', parse: double },
  uuid: {
    rule: '32 hexadecimal digits in groups of 8-4-4-4-12',
    parse: (text) => (/^\w{8}(-\w{4}){3}-\w{12}$/.test(text) ? hex(text.replaceAll('-', '')) : null),
  },
  hex: { rule: 'pairs of hexadecimal digits', parse: hex },
  base64: { rule: 'base64 text', parse: (text) => runToCompletion(bytesOfBase64(Buffer.from(JSON.stringify(text)))) },
};

/** Throws a TestkitError that begins with `subject`, such as "line 3: the key". The text may be in double quotes. */
export function fromFormat(source: Buffer | null, format: BinaryFormat | undefined, subject: string): Buffer | null {
  if (source === null || format === undefined) return source;
  const text = unquoted(source.toString().trim());
  const { rule, parse } = SYNTAXES[format];
  const bytes = parse(text);
  if (bytes !== null) return bytes;
  const message = `${subject} ${quoted(text)} does not fit the format ${format}, which takes ${rule}.`;
  throw new TestkitError('OTTLA_INVALID_ARGUMENT', message);
}

function unquoted(text: string): string {
  try {
    return text.startsWith('"') ? JSON.parse(text) : text;
  } catch {
    return text;
  }
}

function integer(bits: number): Syntax {
  const limit = 2n ** BigInt(bits - 1);
  return {
    rule: `a whole number from ${-limit} to ${limit - 1n}`,
    parse(text) {
      const value = /^[+-]?\d{1,40}$/.test(text) ? BigInt(text) : limit;
      if (value < -limit || value >= limit) return null;
      const bytes = Buffer.alloc(8);
      bytes.writeBigInt64BE(value);
      return bytes.subarray(-bits / 8);
    },
  };
}

function double(text: string): Buffer | null {
  const isDecimal = /^[\d.e+-]+$/i.test(text) && Number.isFinite(Number(text));
  if (!isDecimal && !/^(NaN|-?Infinity)$/.test(text)) return null;
  const bytes = Buffer.alloc(8);
  bytes.writeDoubleBE(Number(text));
  return bytes;
}

function hex(text: string): Buffer | null {
  return text.length % 2 === 0 && !/[^\da-f]/i.test(text) ? Buffer.from(text, 'hex') : null;
}
