/** Runs one `ottla topics` command for several names. */
import { quoted } from '../../base/phrases.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import type { Context } from './context.ts';

/**
 * A failure does not stop the other topics. Each one is printed, and the first decides the exit code. `outcomeOf` returns
 * the sentence that says what became of the others.
 */
export async function forEachTopic(
  { output, session }: Context,
  topics: readonly string[],
  action: (topic: string) => Promise<void>,
  outcomeOf = (done: readonly string[]) => `It succeeded for ${done.map(quoted).join(', ') || 'no topic'}.`,
): Promise<void> {
  const names = new Set(topics);
  const done: string[] = [];
  let failure: TestkitError | undefined;
  for (const topic of names) {
    try {
      await action(topic);
      done.push(topic);
    } catch (error) {
      if (!(error instanceof TestkitError) || names.size === 1) throw error;
      output.error(error);
      failure ??= error;
      // The connection settings are wrong, so the other topics would fail in the same way.
      if (session.signal.aborted) break;
    }
  }
  if (failure === undefined) return;
  const message = `The command failed for ${names.size - done.length} of ${names.size} topics. ${outcomeOf(done)}`;
  throw new TestkitError(failure.code, message);
}
