import { expect, it, onTestFinished, vi } from 'vitest';
import { fieldText, TEXT_LENGTH_MAX } from '../../../src/base/event-log.ts';
import { matches } from '../../../src/toolkit/control-api/events/public-event.ts';
import type { KafkaEvent } from '../../../src/toolkit/public/events.ts';

const PREFIX = 'g'.repeat(TEXT_LENGTH_MAX - 1);
const GROUP = `${PREFIX}😀 and more`;

it('links to a name that was truncated inside a character', async () => {
  vi.stubGlobal('location', { hash: '' });
  vi.stubGlobal('addEventListener', () => undefined);
  onTestFinished(() => void vi.unstubAllGlobals());
  const { href } = await import('../../../src/toolkit/console/shell/route.ts');
  expect(decodeURIComponent(href(['groups', fieldText(GROUP)]))).toBe(`#/groups/${PREFIX}…`);
  expect(decodeURIComponent(href(['groups', GROUP.slice(0, TEXT_LENGTH_MAX)]))).toBe(`#/groups/${PREFIX}\ufffd`);
  expect(decodeURIComponent(href(['groups', GROUP]))).toBe(`#/groups/${GROUP}`);
});

it('finds the events of a group by its full name and by its truncated name', () => {
  const event = { time: 1, group: fieldText(GROUP), details: {} } as KafkaEvent;
  expect([GROUP, fieldText(GROUP), PREFIX].map((group) => matches(event, { group }))).toEqual([true, true, false]);
});
