import { describe, expect, test, vi } from 'vitest';
import { deviceRandom } from '../../../src/io/device-random.ts';
import { seededRandom } from '../../support/logs.ts';

// Windows has no such device.
describe.runIf(process.platform !== 'win32')('random bytes of the device', () => {
  test('are never given twice, and need no fallback', () => {
    const fallback = { bytes: vi.fn(), nextInt: vi.fn() };
    const random = deviceRandom(fallback);
    const ids = Array.from({ length: 1000 }, () => random.bytes(17));
    expect(new Set(ids.map((id) => id.toString('hex'))).size).toBe(1000);
    expect(new Set(ids.map((id) => id.length))).toEqual(new Set([17]));
    expect(new Set(Array.from({ length: 1000 }, () => random.nextInt(3)))).toEqual(new Set([0, 1, 2]));
    expect(fallback.bytes).not.toHaveBeenCalled();
  });

  test.each(['/dev/null', '/dev/no-such-device'])('are those of the fallback for %s', (device) => {
    expect(deviceRandom(seededRandom(), device).bytes(5000)).toEqual(seededRandom().bytes(5000));
  });
});
