/** Keeps passwords out of the text that the check quotes from the service and from the user's commands. */
import { unescape as percentDecoded } from 'node:querystring';
import { type Reading, SECRET_KEY } from './address-syntax.ts';

export type Mask = (text: string) => string;

const PASSWORD_SETTING = /(?:password|pwd|secret|token|key)\s*=\s*(?:'([^']*)'|"([^"]*)"|\{([^}]*)\}|([^&;\s]+))/gi;
/** A password such as `x` or `postgres` also occurs by chance within words. Any other is masked wherever it occurs. */
const WORD_LIKE = /^(\w{1,4}|\p{L}\p{Ll}{0,11})$/u;
const WORD_CHARACTER = String.raw`[\p{L}\p{N}_]`;
/** These end in a letter or a digit, but a word starts after them: `-p`, `%3A`, `\n`, `\x3d` and a terminal's color. */
const WORD_OPENER = String.raw`(?<![\w-])-[a-zA-Z]|%(?:25)*[\da-fA-F]{2}|\\(?:[a-z]|[xu][\da-fA-F]{2,4}|\d{1,3})|\[[\d;]*[mK]`;

/** Returns each secret as it was typed, and as a driver reads it. The pattern also finds those in nested settings. */
export function passwordsIn(text: string, { password = '', settings }: Reading): string[] {
  const matched = [...text.matchAll(PASSWORD_SETTING)].map((match) => match.slice(1).join(''));
  const values = settings.filter(({ key }) => SECRET_KEY.test(key)).map(({ value }) => value);
  const unescapings = [/\\(.)/gs, /(')'/g, /(")"/g, /(\})\}/g];
  return [
    password,
    ...matched.flatMap((each) => [each, each.replace(/,\w+=.*/, '')]),
    ...values.flatMap((each) => [each, ...unescapings.map((pattern) => each.replace(pattern, '$1'))]),
  ];
}

/** With a bare port, the password is usually in a variable of its own. */
export function passwordMask(
  addresses: readonly { readonly passwords: readonly string[] }[],
  environment: NodeJS.ProcessEnv,
): Mask {
  if (addresses.length === 0) return (text) => text;
  const variables = Object.entries(environment).filter(([name]) => /PASSWORD$|_(PASS|PASSWD|PWD)$/i.test(name));
  const spellings = [...addresses.flatMap(({ passwords }) => passwords), ...variables.map(([, value = '']) => value)]
    .flatMap((each) => [each, percentDecoded(each)])
    .flatMap((each) => [each, JSON.stringify(each).slice(1, -1)])
    .filter((each) => each !== '')
    .sort((a, b) => b.length - a.length);
  const patterns = [...new Set(spellings)].map(patternOf);
  return (text) =>
    patterns.reduce((rest, each) => rest.replace(each, '*'), text).replace(/(:\/\/[^\s:/@]*:)[^\s/]+@/g, '$1*@');
}

function patternOf(password: string): RegExp {
  const source = password.replace(/[^a-zA-Z\d]/gu, anyEncodingOf);
  if (!WORD_LIKE.test(password)) return new RegExp(source, 'gu');
  return new RegExp(`(?:(?<!${WORD_CHARACTER})|(?<=${WORD_OPENER}))${source}(?!${WORD_CHARACTER})`, 'gu');
}

/** Encoders differ in which characters they escape, and in the case of hexadecimal digits. */
function anyEncodingOf(character: string): string {
  const hex = (code: number, digits: number): string =>
    code
      .toString(16)
      .padStart(digits, '0')
      .replace(/[a-f]/g, (digit) => `[${digit}${digit.toUpperCase()}]`);
  const literal = `${character === '\\' ? '' : '\\\\?'}\\u{${character.codePointAt(0)!.toString(16)}}`;
  const percent = [...Buffer.from(character)].map((byte) => `%(?:25)*${hex(byte, 2)}`).join('');
  const unicode = character.replace(/./gs, (unit) => `\\\\u${hex(unit.charCodeAt(0), 4)}`);
  return `(?:${percent}|${unicode}|${literal}${character === ' ' ? '|\\+' : ''})`;
}
