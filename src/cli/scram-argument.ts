/**
 * Parses the `--add-scram` argument of `ottla format`, such as `SCRAM-SHA-256=[name=alice,password=secret]`. The keys
 * `salt` and `iterations` are optional, and `saltedpassword` can replace `password`. Binary values are in Base64.
 * Errors quote no part of the argument that may belong to a password.
 */
import type { Random } from '../base/random.ts';
import {
  newScramCredential,
  newScramSalt,
  type ScramMechanism,
  type ScramSecret,
  scramMechanisms,
} from '../metadata/scram-credential.ts';
import { FormatError } from '../quorum/format.ts';
import type { UserScramCredentialRecord } from '../wire/schema/user-scram-credential-record.ts';

const ITERATIONS = 4096;
const EXAMPLE = 'SCRAM-SHA-256=[name=alice,password=secret]';

/** Throws FormatError. */
export function parseScramArgument(argument: string, random: Random): UserScramCredentialRecord {
  const text = argument.trim();
  const equals = text.indexOf('=');
  if (equals < 0) throw new FormatError(`--add-scram has no "=". Write it like ${EXAMPLE}.`);
  const [mechanismName, list] = [text.slice(0, equals), text.slice(equals + 1)];
  const mechanism = scramMechanisms.find(({ name }) => name === mechanismName);
  if (mechanism === undefined) {
    const what = /^SCRAM[\w-]*$/i.test(mechanismName) ? `the unknown mechanism "${mechanismName}"` : 'no mechanism';
    throw new FormatError(`--add-scram has ${what}. Use SCRAM-SHA-256 or SCRAM-SHA-512.`);
  }
  if (!list.startsWith('[')) throw new FormatError(`--add-scram lacks the opening "[". Write it like ${EXAMPLE}.`);
  if (!list.endsWith(']')) throw new FormatError(`--add-scram lacks the closing "]". Write it like ${EXAMPLE}.`);
  const components = new Map(list.slice(1, -1).replace(/,+$/, '').split(',').map(parseComponent));
  const take = (key: string): string | undefined => {
    const value = components.get(key);
    components.delete(key);
    return value;
  };
  const name = take('name');
  if (name === undefined) throw new FormatError(`--add-scram needs a name. Write it like ${EXAMPLE}.`);
  const secret = secretOf(mechanism, take, random);
  if (components.size > 0) {
    throw new FormatError(
      '--add-scram has an unknown key, or a password with a comma. ' +
        'The keys are name, password, saltedpassword, salt and iterations.',
    );
  }
  return newScramCredential(name, mechanism, secret());
}

/**
 * Parses the salt, the iteration count and the password, and returns a function that builds the secret. The range of
 * `iterations` is checked only when that function is called, so that all other errors are reported first.
 */
function secretOf(
  mechanism: ScramMechanism,
  take: (key: string) => string | undefined,
  random: Random,
): () => ScramSecret {
  const saltText = take('salt');
  const salt = saltText === undefined ? null : fromBase64(saltText, 'salt');
  const iterationsText = take('iterations');
  if (iterationsText !== undefined && !/^[+-]?[0-9]+$/.test(iterationsText)) {
    throw new FormatError(`--add-scram needs an integer for iterations, not "${iterationsText}".`);
  }
  const [text, saltedText] = [take('password'), take('saltedpassword')];
  if (text === undefined && saltedText === undefined) {
    throw new FormatError('--add-scram needs a password or a saltedpassword.');
  }
  if (text === undefined && salt === null) {
    throw new FormatError('--add-scram needs the salt that saltedpassword was computed with.');
  }
  const password = text === undefined ? { salted: fromBase64(saltedText ?? '', 'saltedpassword') } : { text };
  return () => {
    const iterations = Number(iterationsText ?? ITERATIONS);
    const { name, iterationsMin, iterationsMax } = mechanism;
    const limit = iterations < iterationsMin ? `at least ${iterationsMin}` : `at most ${iterationsMax}`;
    if (iterations < iterationsMin || iterations > iterationsMax) {
      throw new FormatError(`--add-scram needs ${limit} iterations for ${name}.`);
    }
    return { salt: salt ?? newScramSalt(random), iterations, password };
  };
}

function parseComponent(component: string, index: number): [string, string] {
  const equals = component.indexOf('=');
  if (equals < 0)
    throw new FormatError(
      `Part ${index + 1} of --add-scram is not of the form key=value. Values cannot contain commas.`,
    );
  return [component.slice(0, equals), component.slice(equals + 1).replace(/^"(.*)"$/s, '$1')];
}

/** Validates as strictly as Java's decoder does, because `Buffer.from` skips invalid characters. */
function fromBase64(text: string, what: string): Buffer {
  if (!/^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}(?:==)?|[A-Za-z0-9+/]{3}=?)?$/.test(text)) {
    throw new FormatError(`--add-scram needs Base64 for ${what}.`);
  }
  return Buffer.from(text, 'base64');
}
