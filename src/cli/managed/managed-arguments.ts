/** `--managed` and `--options` on the command line. */
import type { Command } from 'commander';

export interface ManagedArguments {
  /** The file that holds the options as JSON, `-` for standard input, or null if the flags apply. */
  readonly options: string | null;
}

const ALLOWED_WITH_OPTIONS = ['managed', 'options', 'logLevel', 'chaos'];

export function addManagedOptions(start: Command): void {
  start
    .option('--managed', 'for launchers: print one JSON line, and stop when standard input closes')
    .option('--options <file>', 'with --managed, the options of Broker.start as JSON; - is standard input');
}

/** Returns null without `--managed`. Reports a conflict as a usage error. */
export function managedArguments(start: Command): ManagedArguments | null {
  const { managed = false, options = null } = start.opts<{ managed?: boolean; options?: string }>();
  const isGiven = (name: string): boolean => start.getOptionValueSource(name) === 'cli';
  if (options !== null) {
    if (!managed) start.error('error: --options needs --managed');
    const other = start.options.find(
      (each) => isGiven(each.attributeName()) && !ALLOWED_WITH_OPTIONS.includes(each.attributeName()),
    );
    const conflict = other?.long ?? (start.args.length > 0 ? 'a properties file' : null);
    if (conflict !== null)
      start.error(`error: --options cannot be used with ${conflict}. Put that setting into the JSON.`);
  }
  return managed ? { options } : null;
}
