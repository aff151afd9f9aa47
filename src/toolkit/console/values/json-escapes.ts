/** Shows the escapes of JSON strings as text. Python, PHP and Go write escapes for ordinary characters. */

/** Every escape is matched, so that the second half of an escaped backslash cannot begin another one. */
const ESCAPES = /(?:\\u[0-9a-fA-F]{4}){1,1000}|\\./g;
/** These characters would be invisible, would pass for a space, or would change where the string seems to end. */
const KEPT = /[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}"\\]/u;
/**
 * Joiners and the emoji selector are part of the spelling of emoji, and of words in scripts such as Persian. Without `^`,
 * the V8 of Node.js 26 misses a match that begins with a surrogate pair.
 */
const JOINED = /^[\p{L}\p{M}\p{So}\p{Sk}](?:\u200c|\u200d|\ufe0f)$/u;

/** Takes JSON source or a prefix of it. The result means the same as JSON. */
export function readableJson(source: string): string {
  return source.replace(ESCAPES, (run) => {
    if (run.length === 2) return run === '\\/' ? '/' : run;
    let [text, previous, position] = ['', '', 0];
    for (const character of JSON.parse(`"${run}"`) as string) {
      const end = position + 6 * character.length;
      const isKept = character !== ' ' && KEPT.test(character) && !JOINED.test(previous + character);
      text += isKept ? run.slice(position, end) : character;
      [previous, position] = [character, end];
    }
    return text;
  });
}
