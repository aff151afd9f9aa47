/** Translates a command line for Go's pflag, which Confluent's `ub` uses, into one that ToolOptions reads. */
import { ToolError } from './tool-error.ts';
import { completed, looksLikeOption, namesBySpelling, type OptionSpecs, takeValue } from './tool-options.ts';

/** The last use of a flag applies. A flag that is false or empty has its default, and is left out. */
export function fromPflag(specs: OptionSpecs, args: readonly string[]): string[] {
  const names = namesBySpelling(specs);
  const flags = new Map<string, string>();
  const words: string[] = [];
  const rest = [...args];
  for (let argument = rest.shift(); argument !== undefined; argument = rest.shift()) {
    if (argument === '--') words.push(...rest.splice(0));
    else if (!looksLikeOption(argument)) words.push(argument);
    else {
      const [typed, attached] = splitFlag(argument, names);
      const name = names.get(completed(typed, specs, true))!;
      const spec = specs[name]!;
      // ToolOptions words the refusal.
      if (spec === 'unimplemented') return [`--${name}`];
      const [value] = takeValue(typed, spec, attached, rest);
      const isSet = value === undefined ? parseBoolean(name, attached) : value !== '';
      if (isSet) flags.set(name, `--${name}=${value ?? ''}`);
      else flags.delete(name);
    }
  }
  return [...flags.values(), '--', ...words];
}

/** A value may follow a letter directly, as in `-bkafka:9092`. A long name after one dash, such as `-config`, stays whole. */
function splitFlag(argument: string, names: ReadonlyMap<string, string>): [string, string | undefined] {
  const [, typed = '', attached] = /^--?([^=]*)(?:=(.*))?$/s.exec(argument)!;
  const letter = argument[1]!;
  const isName = [...names.keys()].some((spelling) => spelling.startsWith(typed));
  return names.has(letter) && !isName ? [letter, argument.slice(2)] : [typed, attached];
}

function parseBoolean(name: string, text = 'true'): boolean {
  if (/^(1|t|true)$/i.test(text)) return true;
  if (/^(0|f|false)$/i.test(text)) return false;
  throw new ToolError(`--${name} must be true or false, but is "${text}".`);
}
