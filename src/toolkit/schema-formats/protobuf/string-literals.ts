/** The escapes of string literals, which are those of C. */
import { isUtf8 } from 'node:buffer';

const ESCAPE =
  /\\(?:([0-7]{1,3})|[xX]([\da-fA-F]{1,2})|((?:u[\da-fA-F]{4})(?:\\u[dD][c-fC-F][\da-fA-F]{2})?)|U([\da-fA-F]{8})|(.?))/gs;
const LETTERS = 'abfnrtv\\\'"?';
const CHARACTERS = '\x07\b\f\n\r\t\v\\\'"?';

/** Returns the bytes of the text between a literal's quotes, or null if it has an invalid escape. */
export function unescaped(text: string): Buffer | null {
  let isValid = true;
  const utf8 = (characters: string) => Buffer.from(characters).toString('latin1');
  const bytes = utf8(text).replace(
    ESCAPE,
    (_, octal?: string, hex?: string, units?: string, point?: string, letter?: string) => {
      if (octal !== undefined) return String.fromCharCode(Number.parseInt(octal, 8) & 0xff);
      if (hex !== undefined) return String.fromCharCode(Number.parseInt(hex, 16));
      if (units !== undefined) return utf8(JSON.parse(`"\\${units}"`));
      if (point !== undefined && Number.parseInt(point, 16) <= 0x10ffff)
        return utf8(String.fromCodePoint(Number.parseInt(point, 16)));
      const character = letter ? CHARACTERS[LETTERS.indexOf(letter)] : undefined;
      isValid &&= character !== undefined;
      return character ?? '';
    },
  );
  return isValid ? Buffer.from(bytes, 'latin1') : null;
}

/** Escapes every byte that is not printable ASCII, as a descriptor does in the default of a bytes field. */
export function escapedBytes(bytes: Buffer): string {
  return bytes.toString('latin1').replace(/[^ -~]|["'\\]/g, escapeOf);
}

/** Returns a literal in double quotes, in which valid UTF-8 stays readable. */
export function stringLiteral(bytes: Buffer): string {
  return `"${isUtf8(bytes) ? bytes.toString().replace(/[^ -~\x80-\uffff]|["\\]/g, escapeOf) : escapedBytes(bytes)}"`;
}

function escapeOf(character: string): string {
  if ('\n\r\t\\\'"'.includes(character)) return `\\${LETTERS[CHARACTERS.indexOf(character)]}`;
  return `\\${character.charCodeAt(0).toString(8).padStart(3, '0')}`;
}
