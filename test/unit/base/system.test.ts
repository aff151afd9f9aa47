import { afterAll, expect, test, vi } from 'vitest';

const DAY_MS = 86_400_000;

// The broker bypasses fake timers, so this test replaces the module that finds the real ones.
vi.mock('../../../src/base/real-timers.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  realTimeout: () => (action: () => void, delayMs: number) => {
    const timer = setTimeout(action, delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
}));
vi.useFakeTimers();
const { systemTimer } = await import('../../../src/base/system.ts');
afterAll(() => void vi.useRealTimers());

test('a delay above the maximum of setTimeout elapses in full', () => {
  const action = vi.fn();
  systemTimer.schedule(60 * DAY_MS, action);
  vi.advanceTimersByTime(60 * DAY_MS - 1);
  expect(action).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(action).toHaveBeenCalledOnce();
});

test('a long delay can be cancelled in each of its parts', () => {
  for (const waitedMs of [0, 30 * DAY_MS]) {
    const action = vi.fn();
    const timer = systemTimer.schedule(60 * DAY_MS, action);
    vi.advanceTimersByTime(waitedMs);
    timer.cancel();
    expect(vi.getTimerCount()).toBe(0);
  }
});
