/**
 * Matches control characters, line and paragraph separators, and Unicode's bidirectional control characters. Property
 * escapes would make every start load Unicode's tables.
 */
const UNPRINTABLE = /[^ -~\xa0-\uffff]|[\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g;

/**
 * Replaces every character that a terminal would act on with its `\uXXXX` escape, so that text from a client cannot
 * move the cursor, change colours or begin a new line. If `text` is one line of JSON, the result still parses to the
 * same value.
 */
export function printable(text: string): string {
  return text.replace(UNPRINTABLE, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
