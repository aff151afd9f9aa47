import type { JSX } from 'preact';
import { BINARY_FORMATS, type BinaryFormat, formatBinary } from '../../../base/binary-formats.ts';
import { textOf } from './bytes.ts';

export interface BinaryChoiceProps {
  readonly label: string;
  readonly bytes: Uint8Array;
  readonly format: BinaryFormat | undefined;
  readonly onChoose: (format: BinaryFormat | undefined) => void;
}

/** Offers the formats that fit the bytes. Many words have four or eight letters, so plain text gets no offer. */
export function BinaryChoice({ label, bytes, format, onChoose }: BinaryChoiceProps): JSX.Element | null {
  const fitting = BINARY_FORMATS.filter((candidate) => formatBinary(bytes, candidate) !== null);
  const current = fitting.find((candidate) => candidate === format);
  if (current === undefined && isPlainText(bytes)) return null;
  return (
    <select
      class="binary-choice"
      aria-label={label}
      value={current ?? ''}
      onChange={({ currentTarget }) => onChoose(fitting.find((candidate) => candidate === currentTarget.value))}
    >
      <option value="">{current === undefined ? 'Read as…' : 'Automatic'}</option>
      {fitting.map((candidate) => (
        <option key={candidate}>{candidate}</option>
      ))}
    </select>
  );
}

function isPlainText(bytes: Uint8Array): boolean {
  const text = textOf(bytes);
  return text !== null && !/[^\P{Cc}\t\n\r]/u.test(text);
}
