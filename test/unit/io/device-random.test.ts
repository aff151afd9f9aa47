import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { deviceRandom } from '../../../src/io/device-random.ts';
import { temporaryFolder } from '../../support/processes.ts';

const folder = temporaryFolder('random');
afterAll(() => folder.remove());
const fallback = { bytes: (count) => Buffer.alloc(count, 0xff), nextInt: () => 99 };

test.skipIf(process.platform === 'win32')('each byte of the device is used once, and then the fallback is', () => {
  const device = join(folder.path, 'device');
  writeFileSync(device, Buffer.of(1, 2, 0, 0, 0, 0, 0, 107, 3));
  const random = deviceRandom(fallback, device);
  expect([...random.bytes(2), random.nextInt(100), ...random.bytes(2), random.nextInt(100)]).toEqual([
    1, 2, 7, 255, 255, 99,
  ]);
});

test.each(['missing', '.', '/dev/zero'])('the fallback replaces the unusable device %s', (name) => {
  expect([...deviceRandom(fallback, resolve(folder.path, name)).bytes(2)]).toEqual([255, 255]);
});
