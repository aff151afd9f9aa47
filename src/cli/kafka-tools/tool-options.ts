/** Parses a command line by the rules of JOpt Simple, the library that most of Kafka's tools use. */
import { counted } from '../../base/phrases.ts';
import { ToolError } from './tool-error.ts';

export interface OptionSpec {
  /** The text for `--help`. */
  readonly help: string;
  /** The name of the option's value. An option without one is a switch. */
  readonly value?: string;
  readonly isValueOptional?: boolean;
  /** Short forms, and the spellings of other Kafka releases. */
  readonly aliases?: readonly string[];
}

/** Marks a command that passes on the arguments from its first word, so that they are not parsed. */
export const ENDS_AT_WORD = Symbol('ENDS_AT_WORD');

/** The keys are names without dashes. `unimplemented` marks an option of Kafka's tool that is refused by name. */
export type OptionSpecs = Readonly<Record<string, OptionSpec | 'unimplemented'>> & { readonly [ENDS_AT_WORD]?: true };

/** Kafka's own scripts no longer implement these options either. */
const OBSOLETE_OPTIONS: Readonly<Record<string, string>> = {
  'delete-config': 'Use kafka-configs --alter --topic NAME --delete-config SETTING.',
  'disable-rack-aware': 'Remove it. To place replicas regardless of racks, use --replica-assignment.',
  'zk-tls-config-file':
    'Remove it, and give a broker with --bootstrap-server and its TLS settings with --command-config.',
};

export class ToolOptions {
  /** The arguments that belong to no option. */
  readonly words: string[] = [];
  /** The names of the options as they were given, with repetitions. */
  readonly order: string[] = [];
  readonly #values = new Map<string, string[]>();
  #countBeforeWords = 0;
  onWarning: (sentence: string) => void = () => undefined;

  constructor(specs: OptionSpecs, args: readonly string[], acceptsPrefixes = false) {
    const names = namesBySpelling(specs);
    const rest = [...args];
    for (let argument = rest.shift(); argument !== undefined; argument = rest.shift()) {
      if (argument === '--') this.words.push(...rest.splice(0));
      else if (!looksLikeOption(argument)) this.words.push(argument, ...(specs[ENDS_AT_WORD] ? rest.splice(0) : []));
      else {
        const [, typed, attached] = /^--?([^=]*)(?:=(.*))?$/s.exec(argument)!;
        const spelling = completed(typed!, specs, acceptsPrefixes);
        const name = names.get(spelling)!;
        const spec = specs[name]!;
        if (spec === 'unimplemented') {
          const advice = OBSOLETE_OPTIONS[name] ?? "Use Apache Kafka's own script for this option.";
          throw new ToolError(`Ottla does not implement --${spelling}. ${advice}`);
        }
        this.order.push(name);
        if (this.words.length === 0) this.#countBeforeWords++;
        this.#values.set(name, [...this.all(name), ...takeValue(spelling, spec, attached, rest)]);
      }
    }
  }

  has(name: string): boolean {
    return this.#values.has(name);
  }

  all(name: string): readonly string[] {
    return this.#values.get(name) ?? [];
  }

  get(name: string): string | undefined {
    const values = this.all(name);
    if (values.length > 1) throw new ToolError(`--${name} may be given only once.`);
    return values[0];
  }

  required(name: string): string {
    const value = this.get(name);
    if (value === undefined) throw new ToolError(`Missing required argument "[${name}]"`);
    return value;
  }

  /** The range is that of a Java int or long. */
  integer(name: string, bits: 32 | 64 = 32): number | undefined {
    const text = this.get(name);
    return text === undefined ? undefined : parseInteger(text, `--${name}`, bits);
  }

  /** Splits a list of numbers at its commas. Java drops only the empty items at the end. */
  list(name: string): string[] | undefined {
    const text = this.get(name);
    if (/(^|,),[^,]/.test(text ?? '')) this.tolerate(`an empty item in --${name}`, 'Remove the extra comma.');
    return text?.split(',').filter((item) => item !== '');
  }

  /** Warns of an input that this command accepts and Kafka's does not, because the script would fail in production. */
  tolerate(input: string, remedy: string): void {
    this.onWarning(`Kafka's own tool refuses ${input}. ${remedy}`);
  }

  /** Reads a repeated `key=value` option. A key alone has an empty value, and the last value of a key applies. */
  pairs(name: string): Map<string, string> {
    return new Map(this.all(name).map((pair) => [pair.split('=', 1)[0]!, pair.replace(/^[^=]*=?/, '')]));
  }

  /** Returns the option that was given. Throws unless there is exactly one. */
  oneOf<Name extends string>(names: readonly Name[]): Name {
    const given = names.filter((name) => this.has(name));
    if (given.length !== 1) throw new ToolError(`Give exactly one of --${names.join(', --')}.`);
    return given[0]!;
  }

  /** Returns the subcommand, which must be the only word. */
  command(): string {
    const [word = ''] = this.words;
    const strayCount = this.words.length - (/^[a-z-]*$/.test(word) ? 1 : 0);
    if (strayCount > 0) throw new ToolError(`Found ${strayArguments(strayCount)}`);
    return word;
  }

  /** Throws unless these options precede the subcommand and all others follow it, as argparse requires. */
  assertBeforeCommand(names: readonly string[]): void {
    for (const [index, name] of this.order.entries()) {
      const isBefore = index < this.#countBeforeWords;
      if (isBefore === names.includes(name)) continue;
      throw new ToolError(`As in Kafka, --${name} must come ${isBefore ? 'after' : 'before'} "${this.words[0]}".`);
    }
  }

  /** Throws if `name` was given together with one of `others`. */
  refuseWith(name: string, others: readonly string[]): void {
    const other = this.has(name) ? others.find((each) => this.has(each)) : undefined;
    if (other !== undefined) throw new ToolError(`Option "[${name}]" can't be used with option "[${other}]"`);
  }
}

/** The arguments are not quoted, because a slip in quoting may have split a password. */
export function strayArguments(count: number): string {
  return `${counted(count, 'argument')} without an option. Put quotes around a value that has spaces.`;
}

export function isInteger(text: string, bits: number): boolean {
  return /^[+-]?\d+$/.test(text) && BigInt.asIntN(bits, BigInt(text)) === BigInt(text);
}

export function parseInteger(text: string, subject: string, bits = 32): number {
  if (isInteger(text, bits)) return Number(text);
  throw new ToolError(`${subject} must be a ${bits}-bit integer, but is "${text}".`);
}

export function namesBySpelling(specs: OptionSpecs): Map<string, string> {
  return new Map(
    Object.entries(specs).flatMap(([name, spec]) =>
      [name, ...(spec === 'unimplemented' ? [] : (spec.aliases ?? []))].map((spelling) => [spelling, name] as const),
    ),
  );
}

/** A negative number is a value. */
export function looksLikeOption(argument: string): boolean {
  return /^-\D/.test(argument);
}

/** A prefix is accepted only where Kafka's tool accepts it, so that a script that works here also works there. */
export function completed(typed: string, specs: OptionSpecs, acceptsPrefixes: boolean): string {
  const names = namesBySpelling(specs);
  if (names.has(typed)) return typed;
  // The text after a space or a colon may be a password.
  const [, name, rest] = /^([^\s:]*)(.*)$/s.exec(typed)!;
  if (rest !== '' && names.has(name!)) throw new ToolError(`Give --${name} and its value as two arguments.`);
  const matches = [...names.keys()].filter((spelling) => spelling.startsWith(typed));
  if (acceptsPrefixes && new Set(matches.map((spelling) => names.get(spelling))).size === 1) return matches[0]!;
  const usable = matches.filter((spelling) => specs[names.get(spelling)!] !== 'unimplemented');
  const advice = usable.length === 0 ? '--help lists the options.' : `It could mean --${usable.join(' or --')}.`;
  throw new ToolError(`${name}${rest === '' ? '' : '…'} is not a recognized option. ${advice}`);
}

/** A required value is the next argument, even if that looks like an option. */
export function takeValue(spelling: string, spec: OptionSpec, attached: string | undefined, rest: string[]): string[] {
  if (spec.value === undefined) return [];
  if (attached !== undefined) return [attached];
  if (spec.isValueOptional === true) return looksLikeOption(rest[0] ?? '') ? [] : rest.splice(0, 1);
  if (rest.length === 0) throw new ToolError(`Option ${spelling} requires an argument`);
  return rest.splice(0, 1);
}
