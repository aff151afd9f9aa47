/** Commander keeps only the last value of a repeated flag, although the user probably meant all of them. */
import type { Command } from 'commander';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { Output } from '../output/output.ts';

/** These would change other data than the user has selected. Scripts may rely on the last value in the other commands. */
const STRICT_COMMANDS = ['copy', 'trim', 'empty', 'abort', 'seek'];

/** Watches the flags that are defined so far. The result refuses or warns, and must be called after parsing. */
export function watchRepeatedFlags(root: Command): (output: Output) => void {
  const watched = [root, ...root.commands].flatMap((command) =>
    command.options.map((option) => {
      const texts = new Set<unknown>();
      command.on(`option:${option.name()}`, (text) => texts.add(text));
      return { command, option, texts };
    }),
  );
  return (output) => {
    for (const { command, option, texts } of watched) {
      // A repeatable flag collects its values in a list or a map.
      if (texts.size < 2 || typeof command.getOptionValue(option.attributeName()) === 'object') continue;
      const isFilter = option.long === '--filter';
      if (isFilter || STRICT_COMMANDS.includes(command.name())) {
        const advice = isFilter ? 'Combine the conditions with && or ||.' : 'Run the command once for each value.';
        throw new TestkitError('OTTLA_INVALID_ARGUMENT', `${option.long} can be given only once. ${advice}`);
      }
      output.warn(`${option.long} is given more than once, and only its last value is used.`);
    }
  };
}
