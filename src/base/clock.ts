/**
 * Domain code reads the time only through this interface. `system.ts` has the real clock; simulations use a virtual
 * one.
 */
export interface Clock {
  /** Wall clock, milliseconds since 1970; may jump. */
  nowMs(): number;
  /** Monotonic milliseconds from an arbitrary origin, with fractions; for durations. */
  monotonicMs(): number;
}

/** Cancels a scheduled action; harmless when the action has already run. */
export interface TimerHandle {
  cancel(): void;
}

/** Domain code waits only through this interface. */
export interface Timer {
  /** Runs `action` once after `delayMs` (>= 0). The delay has no upper limit. */
  schedule(delayMs: number, action: () => void): TimerHandle;
}
