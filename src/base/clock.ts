/**
 * Domain code reads the time only through this interface. `system.ts` has the real clock; simulations use a virtual
 * one.
 */
export interface Clock {
  /** Returns the wall-clock time in milliseconds since 1970. This time may jump forwards or backwards. */
  nowMs(): number;
  /** Returns monotonic time in fractional milliseconds from an arbitrary origin. Use it to measure durations. */
  monotonicMs(): number;
}

/** Cancels a scheduled action. Cancelling has no effect if the action has already run. */
export interface TimerHandle {
  cancel(): void;
}

/** Domain code waits only through this interface. */
export interface Timer {
  /** Runs `action` once after `delayMs` (>= 0). The delay has no upper limit. */
  schedule(delayMs: number, action: () => void): TimerHandle;
}
