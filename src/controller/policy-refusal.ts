import { errorMessage } from '../base/error-text.ts';
import { type ControlFailure, failure } from './control-record.ts';

/** Null: there is no policy, or it agrees. */
export function refusal(policy: (() => unknown) | null): ControlFailure | null {
  if (policy === null) return null;
  try {
    // A promise may still be rejected, when it is too late.
    if (policy() instanceof Promise) {
      return failure('POLICY_VIOLATION', "The broker's policy returned a promise. Policies must be synchronous.");
    }
    return null;
  } catch (error) {
    return failure('POLICY_VIOLATION', errorMessage(error));
  }
}
