/**
 * Splits like Java's `String.split` without a limit: trailing empty parts are dropped, but an empty string gives one
 * part.
 */
export function javaSplit(text: string, separator: string): string[] {
  const parts = text.split(separator);
  while (text !== '' && parts.at(-1) === '') parts.pop();
  return parts;
}
