import { expect, it } from 'vitest';
import { PausablePlatform } from '../../../../src/local/pausable-platform.ts';
import { systemPlatform } from '../../../../src/node/platform.ts';

it('runs the timers that became due during a pause only afterwards, in order, unless they were cancelled', async () => {
  const platform = new PausablePlatform(systemPlatform);
  const ran: string[] = [];
  platform.timer.schedule(1, () => ran.push('first'));
  const cancelled = platform.timer.schedule(1, () => ran.push('cancelled'));
  platform.timer.schedule(1, () => ran.push('second'));
  platform.pause();
  await new Promise<void>((resolve) => systemPlatform.timer.schedule(5, resolve));
  platform.nextIteration(() => ran.push('iteration'));
  await new Promise<void>((resolve) => systemPlatform.nextIteration(resolve));
  expect(ran).toEqual([]);

  cancelled.cancel();
  platform.resume();
  expect(ran).toEqual(['first', 'second', 'iteration']);
});
