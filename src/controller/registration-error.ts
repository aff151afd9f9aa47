/** The deadline for a starting node to register with the active controller, and the error for a failed registration. */

/** The controller rejected this node's registration, or no controller responded in time. */
export class RegistrationError extends Error {
  override name = 'RegistrationError';
}

/** How long a starting broker may take to find the cluster and register. */
export interface RegistrationDeadline {
  /** `initial.broker.registration.timeout.ms` */
  readonly timeoutMs: number;
  /** The deadline, on the monotonic clock. */
  readonly untilMs: number;
}

export function notRegisteredError({ timeoutMs }: RegistrationDeadline, reason: string): RegistrationError {
  return new RegistrationError(`The broker could not be registered within ${timeoutMs} ms: ${reason}`);
}
