/** Decodes a properties file. If it is not Unicode, it is ISO-8859-1, as Apache Kafka always assumes. */
import { isUtf8 } from 'node:buffer';
import { decodeText, encodingOf, withoutMark } from '../../base/text-file.ts';
import { ConfigError } from '../config-key.ts';

export function decodeProperties(bytes: Buffer): string {
  const text = encodingOf(bytes) === 'utf-8' && !isUtf8(bytes) ? decodeLatin1(bytes) : decodeText(bytes);
  if (text.includes('\0')) throw new ConfigError('it has a NUL character. Save it as UTF-8.');
  // The format allows these in a name or a value, so the marks of concatenated files would silently change a setting.
  return text.replaceAll('\ufeff', '').replaceAll('\x1a', '');
}

export function decodeLatin1(bytes: Buffer): string {
  return withoutMark(bytes).toString('latin1');
}
