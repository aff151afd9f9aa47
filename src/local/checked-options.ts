// What a program in JavaScript hands over has been checked by nobody, and a misspelt name would be passed over in silence.
import { inspect } from 'node:util';
import { StartError } from '../node/public-errors.ts';

export type OptionType = 'string' | 'number' | 'boolean' | 'object';

export function invalidOption(message: string): StartError {
  return new StartError(message, { code: 'OTTLA_INVALID_OPTION' });
}

/** JSON cannot express a BigInt or a circular object. */
function shown(value: unknown): string {
  try {
    return JSON.stringify(value);
  } catch {
    return inspect(value);
  }
}

/** Throws StartError unless `options` has only names of `types`, each with a value of its type or undefined. */
export function checkOptions(subject: string, options: unknown, types: Readonly<Record<string, OptionType>>): void {
  if (typeof options !== 'object' || options === null) {
    throw invalidOption(`${subject} takes an object, not ${shown(options)}`);
  }
  for (const [name, value] of Object.entries(options)) {
    const type = Object.hasOwn(types, name) ? types[name] : undefined;
    if (type === undefined) {
      throw invalidOption(`${subject} takes no '${name}', only ${Object.keys(types).join(', ')}`);
    }
    if (value !== undefined && (value === null || typeof value !== type)) {
      throw invalidOption(`'${name}' has to be of type ${type}, not ${shown(value)}`);
    }
  }
}
