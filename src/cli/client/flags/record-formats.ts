/** The flags `--key-format`, `--value-format` and `--header-format`. */
import { InvalidArgumentError } from 'commander';
import { BINARY_FORMATS, type BinaryFormat } from '../../../base/binary-formats.ts';
import { oneOf } from './flag-values.ts';

export interface FormatFlags {
  keyFormat?: BinaryFormat;
  valueFormat?: BinaryFormat;
  headerFormat?: ReadonlyMap<string, BinaryFormat>;
}

export function collectHeaderFormat(text: string, formats: FormatFlags['headerFormat']): Map<string, BinaryFormat> {
  const equals = text.lastIndexOf('=');
  if (equals <= 0) throw new InvalidArgumentError('It must be of the form name=format, such as attempts=int32.');
  return new Map(formats).set(text.slice(0, equals), oneOf(BINARY_FORMATS)(text.slice(equals + 1)));
}
