import type { JSX } from 'preact';
import { printable } from '../../../base/printable.ts';

/**
 * Shows one line of text that a client chose, such as a key or a group ID. Control characters are shown as escapes, and
 * right-to-left text cannot reorder its surroundings.
 */
export function Text({ value, lengthMax = 300 }: { value: string; lengthMax?: number }): JSX.Element {
  return <bdi>{printable(value.length > lengthMax ? `${value.slice(0, lengthMax)}…` : value)}</bdi>;
}
