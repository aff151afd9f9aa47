/** Reads the process statistics that `process-metrics.ts` exports. */
import type { ProcessView } from './process-metrics.ts';

const RESOLUTION_MS = 10;

/** Measures event-loop delay until `close` is called. */
export function openProcessView(): ProcessView & { close(): void } {
  // node:perf_hooks is loaded on demand, so that only brokers that serve metrics spend time loading it. The global
  // `performance` is not used, because a test may have replaced it with a fake.
  const { monitorEventLoopDelay, performance } = process.getBuiltinModule('node:perf_hooks');
  const delays = monitorEventLoopDelay({ resolution: RESOLUTION_MS });
  delays.enable();
  // Node measures the time between two ticks of its timer, so the timer's interval has to be subtracted.
  const delayMs = (nanoseconds: number): number =>
    Number.isFinite(nanoseconds) ? Math.max(0, nanoseconds / 1e6 - RESOLUTION_MS) : 0;
  return {
    nodeVersion: process.version,
    startedAtMs: performance.timeOrigin,
    cpuMicroseconds: () => process.cpuUsage(),
    memory: () => process.memoryUsage(),
    eventLoopMs: () => performance.eventLoopUtilization(),
    takeEventLoopDelays() {
      const taken = {
        mean: delayMs(delays.mean),
        max: delayMs(delays.max),
        p50: delayMs(delays.percentile(50)),
        p90: delayMs(delays.percentile(90)),
        p99: delayMs(delays.percentile(99)),
      };
      delays.reset();
      return taken;
    },
    close: () => void delays.disable(),
  };
}
