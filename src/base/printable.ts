/** Matches control characters, line and paragraph separators, and Unicode's bidirectional control characters. */
const UNPRINTABLE = /[\p{Cc}\p{Zl}\p{Zp}\p{Bidi_Control}]/gu;

/**
 * Replaces every character that a terminal would act on with its `\uXXXX` escape, so that text from a client cannot
 * move the cursor, change colours or begin a new line. If `text` is one line of JSON, the result still parses to the
 * same value.
 */
export function printable(text: string): string {
  return text.replace(UNPRINTABLE, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
