import { errorMessage } from '../base/error-text.ts';
import { type ControlFailure, failure } from './control-record.ts';

/** Runs a policy. Returns an error if the policy rejects the request, and null if it accepts or there is no policy. */
export function refusal(policy: (() => unknown) | null): ControlFailure | null {
  if (policy === null) return null;
  try {
    // An asynchronous policy is an error, because its promise could be rejected after the change has already been made.
    if (policy() instanceof Promise) {
      return failure('POLICY_VIOLATION', "The broker's policy returned a promise. Policies must be synchronous.");
    }
    return null;
  } catch (error) {
    return failure('POLICY_VIOLATION', errorMessage(error));
  }
}
