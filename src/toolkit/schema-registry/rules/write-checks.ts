/** The checks that precede a change. */
import { quoted } from '../../../base/phrases.ts';
import { REGISTRY_ERRORS } from '../../client/schemas/error-codes.ts';
import { RegistryError } from '../registry-error.ts';
import type { RegistryCall } from '../routes/registry-call.ts';
import { contextOf, GLOBAL_CONTEXT, namesContext, splitSubject } from '../store/subject-names.ts';

export const SUBJECT_LENGTH_MAX = 4096;

export function notPermitted(message: string): RegistryError {
  return new RegistryError(REGISTRY_ERRORS.notPermitted, message);
}

/** Returns the subject of a sentence. */
export function scopePhrase(scope: string): string {
  if (scope === '') return 'The registry';
  return namesContext(scope) ? `Context ${quoted(contextOf(scope))}` : `Subject ${quoted(scope)}`;
}

export function requireWritable({ state, writeRefusal }: RegistryCall, scope: string): void {
  if (writeRefusal !== null) throw notPermitted(writeRefusal);
  const mode = state.effectiveMode(scope);
  if (mode === 'READONLY' || mode === 'READONLY_OVERRIDE') {
    throw notPermitted(`${scopePhrase(scope)} is in read-only mode. Set the mode to READWRITE to change it.`);
  }
}

/** Checks the name of a subject or a context that is to get a config or a mode. */
export function requireValidScope(scope: string): void {
  const { name } = splitSubject(scope);
  if (scope.length > SUBJECT_LENGTH_MAX)
    throw invalidSubject(scope, `it is longer than ${SUBJECT_LENGTH_MAX} characters`);
  if (/\p{Cc}/u.test(scope)) throw invalidSubject(scope, 'it has a control character');
  if (name === '__GLOBAL' || name === '__EMPTY' || name.startsWith(':*:'))
    throw invalidSubject(scope, 'it is reserved');
}

export function requireValidSubject(subject: string): void {
  requireValidScope(subject);
  if (namesContext(subject)) throw invalidSubject(subject, 'it has no name');
  if (contextOf(subject) === GLOBAL_CONTEXT) throw invalidSubject(subject, 'its context holds no schemas');
}

function invalidSubject(subject: string, reason: string): RegistryError {
  return new RegistryError(
    REGISTRY_ERRORS.invalidSubject,
    `The subject ${quoted(subject)} is invalid, because ${reason}. Choose another name.`,
  );
}
