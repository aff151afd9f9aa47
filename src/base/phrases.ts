/** Phrases that error messages and the explanations of events share. */
import { printable } from './printable.ts';

export const QUOTED_LENGTH_MAX = 100;

/** Names a client by its client id, or by its address if it sent none. */
export function clientPhrase(clientId: string | null | undefined, clientAddress?: string): string {
  if (clientId) return `client ${clientId}`;
  return clientAddress === undefined ? 'a client' : `a client at ${clientAddress}`;
}

export function counted(count: number, noun: string): string {
  return `${count} ${noun}${count === 1 ? '' : 's'}`;
}

/** Joins the first three items with commas, and counts the others. */
export function abbreviatedList(items: readonly string[]): string {
  const shown = items.slice(0, 3).join(', ');
  return items.length > 3 ? `${shown} and ${items.length - 3} more` : shown;
}

/** Cuts a client's text short, so that a message which quotes it stays readable and fits in a protocol string. */
export function shortened(text: string, lengthMax = 200): string {
  return text.length <= lengthMax ? text : `${text.slice(0, lengthMax)}…`;
}

/** Quotes a user's text for an error message, with control characters escaped and a limit on its length. */
export function quoted(text: string): string {
  return JSON.stringify(shortened(text, QUOTED_LENGTH_MAX)).replace(/[\x7f-\x9f]/g, printable);
}

/** Returns a phrase such as "invisible character U+00A0", or null if quoting the character would show it. */
export function invisibleCharacter(character: string): string | null {
  const code = character.codePointAt(0) ?? 0;
  if (code < 0x7f || !/^[\p{C}\p{Z}\p{Default_Ignorable_Code_Point}]$/u.test(character)) return null;
  return `invisible character U+${code.toString(16).toUpperCase().padStart(4, '0')}`;
}

/** Returns the first sentence of an error message, without its full stop. */
export function firstSentence(text: string): string {
  return text.split(/\.(?: (?=[A-Z])|$)/, 1)[0]!;
}

/** Breaks text into lines. A word that is longer than a line stays whole, so that a name or a setting can be copied. */
export function wrapped(prose: string, columns: number): string[] {
  const lines: string[] = [];
  for (const word of prose === '' ? [] : prose.split(' ')) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= columns) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
}
