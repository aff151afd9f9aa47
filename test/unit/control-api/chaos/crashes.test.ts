import { expect, onTestFinished, test, vi } from 'vitest';
import { CRASH_HOLD_MS, Crashes } from '../../../../src/toolkit/control-api/chaos/crashes.ts';
import { startChaos } from '../../../../src/toolkit/public/chaos-handle.ts';

test('a skipped moment does not count as taken when a later one is', () => {
  let nowMs = 0;
  const crashes = new Crashes({ monotonicMs: () => nowMs });
  const offer = () => crashes.offer({}, { onTaken() {}, onFinished() {} });
  const skipped = offer();
  nowMs += CRASH_HOLD_MS;
  const taken = offer();
  crashes.take();
  expect([crashes.finish(skipped), crashes.finish(taken)]).toEqual([false, true]);
});

const backend = (responses) => async (name) => (responses[name] ?? (() => ({ id: 'c1' })))();
const unreachable = () => Promise.reject(new Error('connection reset'));

test('stop rejects if its call fails, although the run continues', async () => {
  const call = backend({ waitForCrash: () => new Promise(() => {}), stopChaos: unreachable });
  await expect((await startChaos(call, { crash() {} })).stop()).rejects.toThrow('connection reset');
});

test('stop reports the error of the callback, even if the end of the crash cannot be reported', async () => {
  const call = backend({ waitForCrash: () => ({ moment: { number: 1 }, running: true }), finishCrash: unreachable });
  const chaos = await startChaos(call, { crash: () => Promise.reject(new Error('no such process')) });
  await expect(chaos.stop()).rejects.toThrow('no such process');
});

test('stop refuses a bare number of faults', async () => {
  await expect((await startChaos(backend({}), {})).stop(20)).rejects.toThrow('{ afterFaults: 20 }');
});

test('stop rejects if the callback never returns', async () => {
  const limit = new AbortController();
  const timeout = vi.spyOn(AbortSignal, 'timeout').mockReturnValue(limit.signal);
  onTestFinished(() => timeout.mockRestore());
  const call = backend({ waitForCrash: () => ({ moment: { number: 1 }, running: true }) });
  const chaos = await startChaos(call, { crash: () => new Promise(() => setImmediate(() => limit.abort())) });
  await expect(chaos.stop()).rejects.toThrow('did not return');
});
