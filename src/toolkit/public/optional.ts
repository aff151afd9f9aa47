import { TestkitError } from './errors.ts';

/** Spreading a value that is not an object would hide the caller's mistake. */
export function optional<Options extends object>(
  options: Options | undefined,
  example = '{ timeoutMs: 5000 }',
): Options {
  if (options === undefined) return {} as Options;
  if (typeof options === 'object' && options !== null && !Array.isArray(options)) return options;
  throw new TestkitError('OTTLA_INVALID_ARGUMENT', `The options must be an object, such as ${example}.`);
}
