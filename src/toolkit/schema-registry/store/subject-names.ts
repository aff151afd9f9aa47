/**
 * A subject outside the default context is named `:.context:name`. The state and the stored records use this qualified
 * name, in which the default context has no prefix. A prefix alone names a context's own config or mode, so the empty
 * name is the global one.
 */

export const DEFAULT_CONTEXT = '.';
/** The config and the mode of this context apply to every context that has none. It holds no schemas. */
export const GLOBAL_CONTEXT = '.__GLOBAL';

export interface SubjectParts {
  /** Null if the subject has no prefix. */
  readonly context: string | null;
  readonly name: string;
}

export function splitSubject(subject: string): SubjectParts {
  if (!subject.startsWith(':.')) return { context: null, name: subject };
  const end = subject.indexOf(':', 1);
  if (end < 0) return { context: subject.slice(1), name: '' };
  return { context: subject.slice(1, end), name: subject.slice(end + 1) };
}

export function contextOf(subject: string): string {
  return splitSubject(subject).context ?? DEFAULT_CONTEXT;
}

/** Returns the qualified name. `context` applies if the subject names none. */
export function qualified(subject: string, context = DEFAULT_CONTEXT): string {
  const { context: own, name } = splitSubject(subject);
  const chosen = own ?? context;
  // A name that looks like a prefix keeps the default context's, or it would move to another context.
  return chosen === DEFAULT_CONTEXT && !name.startsWith(':.') ? name : `:${chosen}:${name}`;
}

export function namesContext(scope: string): boolean {
  return splitSubject(scope).name === '';
}

/** Lists the names whose config or mode applies to a subject or a context, the most specific one first. */
export function scopesOf(scope: string): string[] {
  return [...new Set([scope, qualified('', contextOf(scope)), qualified('', GLOBAL_CONTEXT)])];
}
