/** Decodes a properties file as editors save it: UTF-8 or UTF-16, with or without a byte order mark, or ISO-8859-1. */
import { isUtf8 } from 'node:buffer';
import { decodeUtf16 } from '../../base/text-file.ts';
import { ConfigError } from '../config-key.ts';

export function decodeProperties(bytes: Buffer): string {
  // This removes byte order marks, which appear mid-text in concatenated files, and DOS's end-of-file mark, Ctrl-Z.
  const text = decode(bytes).replaceAll('\ufeff', '').replaceAll('\x1a', '');
  if (text.includes('\0')) throw new ConfigError('it is not text in UTF-8, UTF-16 or ISO-8859-1');
  return text;
}

function decode(bytes: Buffer): string {
  const utf16 = decodeUtf16(bytes);
  if (utf16 !== null) return utf16;
  if (isUtf8(bytes)) return bytes.toString('utf8');
  return decodeLatin1(bytes);
}

/** Drops UTF-8's byte order mark, which would otherwise become part of the first setting's name. */
export function decodeLatin1(bytes: Buffer): string {
  return bytes.toString('latin1').replace(/^\xef\xbb\xbf/, '');
}
