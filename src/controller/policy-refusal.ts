import { errorMessage } from '../base/error-text.ts';
import { type ControlFailure, failure } from './control-record.ts';

/** Runs a policy and returns its rejection, or null if there is no policy or it accepts. */
export function refusal(policy: (() => unknown) | null): ControlFailure | null {
  if (policy === null) return null;
  try {
    // A promise could be rejected after the change has been made, so an asynchronous policy is an error.
    if (policy() instanceof Promise) {
      return failure('POLICY_VIOLATION', "The broker's policy returned a promise. Policies must be synchronous.");
    }
    return null;
  } catch (error) {
    return failure('POLICY_VIOLATION', errorMessage(error));
  }
}
