/** A broker also accepts the removal of a setting or a quota that is not set, so the command has to notice that. */
import type { Command } from 'commander';
import { TestkitError } from '../../toolkit/public/errors.ts';

export interface RemovalFlags {
  ifExists?: boolean;
}

interface Removal extends RemovalFlags {
  readonly names: readonly string[];
  /** The names that were set before. It is null if the user may not read them. */
  readonly before: readonly string[] | null;
  /** The owner of the names, such as `topic "orders"`. */
  readonly title: string;
  readonly preposition: 'from' | 'for';
}

export function addIfExistsFlag(command: Command): Command {
  return command.option('--if-exists', 'succeed if none of them is set');
}

/** Returns the names that were removed, with the sentence that reports them. Throws if there are none. */
export function removedNames(removal: Removal): { removed: string[]; sentence: string } {
  const { names, before, title, preposition, ifExists } = removal;
  const removed = names.filter((name) => before?.includes(name) ?? true);
  if (removed.length > 0) return { removed, sentence: `Removed ${removed.join(', ')} ${preposition} ${title}.` };
  const sentence = `Nothing was removed, because no ${names.join(' or ')} is set for ${title}.`;
  if (ifExists !== true) throw new TestkitError('OTTLA_NOT_FOUND', `${sentence} To succeed anyway, add --if-exists.`);
  return { removed, sentence };
}
