/** Finds the flags that npm kept for itself. Every start checks this, unlike the hints in usage-hints.ts. */

import { printable } from '../base/printable.ts';
import { shellWord } from './invocation.ts';
import { maskedValue } from './secret-arguments.ts';
import type { Flag } from './usage-hints.ts';

export interface SwallowedFlags {
  readonly message: string;
  /**
   * False if the flags may have been meant for another npm script. npm passes its settings on to nested scripts.
   */
  readonly isCertain: boolean;
}

/**
 * Detects flags that npm consumed. In `npm start --port 9000`, npm takes `--port` as its own setting, exports it as
 * `npm_config_port=true`, and passes on only `9000`. For `--port=9000` or `--ephemeral` it passes on nothing, and the
 * broker would start with the defaults.
 */
export function flagsSwallowedByNpm(
  args: readonly string[],
  flags: readonly Flag[],
  environment: NodeJS.ProcessEnv,
): SwallowedFlags | null {
  const { npm_lifecycle_event: event, npm_lifecycle_script: script = '' } = environment;
  // The check applies only to an npm script that does nothing but run this CLI. A script that does more, or that reads
  // npm's settings, may be using the flags on purpose.
  if (event === undefined || !/^(exec )?("?ottla"?|node \S*main\.cjs)( [^&|;$%]*)?$/.test(script)) return null;
  const scriptWords = script.split(' ');
  const passedOn = args.filter((argument) => !scriptWords.includes(argument));
  const swallowed = flags.flatMap(({ name, takesValue }) => {
    const isNegation = name.startsWith('no-');
    const value = environment[`npm_config_${name.replace(/^no-/, '').replaceAll('-', '_')}`];
    if (value === undefined || isNegation !== (value === '' || value === 'false')) return [];
    if (isSettingOfNpm(name, value)) return [];
    if (args.some((argument) => argument === `--${name}` || argument.startsWith(`--${name}=`))) return [];
    if (name === 'user') return [{ name, value: 'name:password' }];
    return [{ name, value: takesValue && value === 'true' ? null : takesValue ? shownValue(name, value) : '' }];
  });
  if (swallowed.length === 0) return null;
  // npm does not keep the order of flags. A value can therefore be paired with its flag only if exactly one flag lacks
  // a value and exactly one argument was passed on.
  const isOneValue = passedOn.length === 1 && swallowed.filter(({ value }) => value === null).length === 1;
  const typed = swallowed.map(({ name, value }) =>
    `--${name} ${value ?? (isOneValue ? shownValue(name, passedOn[0]!) : '<value>')}`.trim(),
  );
  const run = event === 'npx' ? 'npm exec ottla' : event === 'start' ? 'npm start' : `npm run ${event}`;
  const names = swallowed.map(({ name }) => `--${name}`).join(', ');
  return {
    message: printable(`npm took ${names} for itself. Put -- before Ottla's options: ${run} -- ${typed.join(' ')}`),
    isCertain:
      event === 'start' || event === 'npx' || (passedOn.length > 0 && swallowed.some(({ value }) => value === null)),
  };
}

/** A mirror is often configured in the environment, and Yarn and pnpm export their registry to every script. */
function isSettingOfNpm(name: string, value: string): boolean {
  if (name === 'registry') return value.includes('://');
  return name === 'ca' && value.includes('-----BEGIN');
}

function shownValue(flagName: string, value: string): string {
  return shellWord(maskedValue(`--${flagName}`, value));
}
