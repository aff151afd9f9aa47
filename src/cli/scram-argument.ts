/**
 * Parses the `--add-scram` argument of `ottla format`, such as `SCRAM-SHA-256=[name=alice,password=secret]`. The keys
 * `salt` and `iterations` are optional, and `saltedpassword` can replace `password`. Binary values are in Base64.
 */
import type { Random } from '../base/random.ts';
import {
  newScramCredential,
  type ScramMechanism,
  type ScramSecret,
  scramMechanisms,
} from '../metadata/scram-credential.ts';
import { FormatError } from '../quorum/format.ts';
import type { UserScramCredentialRecord } from '../wire/schema/user-scram-credential-record.ts';

const ITERATIONS = 4096;
const SALT_BYTES = 20;

/** Throws FormatError. */
export function parseScramArgument(argument: string, random: Random): UserScramCredentialRecord {
  const text = argument.trim();
  const equals = text.indexOf('=');
  if (equals < 0) throw new FormatError(`Failed to find equals sign in SCRAM argument '${text}'`);
  const [mechanismName, list] = [text.slice(0, equals), text.slice(equals + 1)];
  const mechanism = scramMechanisms.find(({ name }) => name === mechanismName);
  if (mechanism === undefined) throw new FormatError(`The add-scram mechanism ${mechanismName} is not supported.`);
  if (!list.startsWith('[')) throw new FormatError('Expected configuration string to start with [');
  if (!list.endsWith(']')) throw new FormatError('Expected configuration string to end with ]');
  const components = new Map(list.slice(1, -1).replace(/,+$/, '').split(',').map(parseComponent));
  const taken = (key: string): string | undefined => {
    const value = components.get(key);
    components.delete(key);
    return value;
  };
  const name = taken('name');
  if (name === undefined) throw new FormatError("You must supply 'name' to add-scram");
  const secret = secretOf(mechanism, taken, random);
  if (components.size > 0) {
    throw new FormatError(`Unknown SCRAM configurations: ${[...components.keys()].sort().join(', ')}`);
  }
  return newScramCredential(name, mechanism, secret());
}

/** The returned function checks the range of `iterations`, so that all other errors are reported first. */
function secretOf(
  mechanism: ScramMechanism,
  taken: (key: string) => string | undefined,
  random: Random,
): () => ScramSecret {
  const saltText = taken('salt');
  const salt = saltText === undefined ? null : fromBase64(saltText, 'salt');
  const iterationsText = taken('iterations');
  if (iterationsText !== undefined && !/^[+-]?[0-9]+$/.test(iterationsText)) {
    throw new FormatError(`Failed to parse iterations count: ${iterationsText}`);
  }
  const [text, saltedText] = [taken('password'), taken('saltedpassword')];
  if (text === undefined && saltedText === undefined) {
    throw new FormatError("You must supply one of 'password' or 'saltedpassword' to add-scram");
  }
  if (text === undefined && salt === null) {
    throw new FormatError("You must supply 'salt' with 'saltedpassword' to add-scram");
  }
  const password = text === undefined ? { salted: fromBase64(saltedText ?? '', 'saltedPassword') } : { text };
  return () => {
    const iterations = Number(iterationsText ?? ITERATIONS);
    const { type, iterationsMin, iterationsMax } = mechanism;
    const limit = iterations < iterationsMin ? `>= ${iterationsMin}` : `<= ${iterationsMax}`;
    if (iterations < iterationsMin || iterations > iterationsMax) {
      throw new FormatError(`The 'iterations' value must be ${limit} for add-scram using ${enumNames.get(type)}`);
    }
    return { salt: salt ?? random.bytes(SALT_BYTES), iterations, password };
  };
}

/** As Java prints them. */
const enumNames = new Map(scramMechanisms.map(({ type, name }) => [type, name.replaceAll('-', '_')]));

function parseComponent(component: string): [string, string] {
  const equals = component.indexOf('=');
  if (equals < 0) throw new FormatError(`No equals sign found in SCRAM component: ${component}`);
  return [component.slice(0, equals), component.slice(equals + 1).replace(/^"(.*)"$/s, '$1')];
}

/** Validates as strictly as Java's decoder does, because `Buffer.from` skips invalid characters. */
function fromBase64(text: string, what: string): Buffer {
  if (!/^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}(?:==)?|[A-Za-z0-9+/]{3}=?)?$/.test(text)) {
    throw new FormatError(`Failed to decode given ${what}: ${text}`);
  }
  return Buffer.from(text, 'base64');
}
