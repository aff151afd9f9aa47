import { expect, test } from 'vitest';
import { type BrokerEvent, EventLog } from '../../../src/base/event-log.ts';
import { loggerTo } from '../../../src/base/logger.ts';
import { FakeTime } from '../replication/fakes.ts';

function newLog() {
  const time = new FakeTime();
  const lines: Record<string, unknown>[] = [];
  const note = (message: string, fields?: object) => void lines.push({ message, ...fields });
  const logger = loggerTo({ info: note, warn: note, error: note });
  return { time, lines, log: new EventLog({ logger, clock: time, timer: time }) };
}

const created = (topic: string): BrokerEvent => ({ kind: 'topic-created', message: 'created', fields: { topic } });
const rejected = (error: string, repeatKey: string): BrokerEvent => ({
  kind: 'record-rejected',
  message: 'rejected',
  fields: { error },
  repeatKey,
});

test('lines beyond the limit are counted, the count is logged when the window ends, and a new window opens', () => {
  const { time, lines, log } = newLog();
  for (let i = 0; i < 1000; i++) log.report(created(`t${i}`));
  expect(lines).toHaveLength(50);
  time.advance(10_000);
  log.report(created('later'));
  log.close();
  expect(lines.slice(50)).toEqual([
    { message: 'apis: similar lines were suppressed', event: 'topic-created', suppressed: 950 },
    { message: 'apis: created', event: 'topic-created', topic: 'later' },
  ]);
});

test('a retried rejection is logged once a minute, and a flood of one error does not hide another', () => {
  const { time, lines, log } = newLog();
  for (let i = 0; i < 5; i++) log.report(rejected('A', 'same'));
  expect(lines).toHaveLength(1);
  for (let i = 0; i < 100; i++) log.report(rejected('A', `key ${i}`));
  log.report(rejected('B', 'same'));
  expect(lines.map(({ error }) => error).join('')).toBe(`${'A'.repeat(20)}B`);
  time.advance(60_000);
  log.report(rejected('A', 'same'));
  expect(lines.slice(21)).toMatchObject([{ error: 'A', suppressed: 85 }, { message: 'apis: rejected' }]);
});

test('closing logs the pending count, and nothing is logged by a timer afterwards', () => {
  const { time, lines, log } = newLog();
  for (let i = 0; i < 3; i++) log.report(rejected('A', 'same'));
  log.close();
  expect(lines[1]).toMatchObject({ suppressed: 2 });
  log.report(rejected('A', 'same'));
  time.advance(120_000);
  expect(lines).toHaveLength(2);
});

test('a limited logger and its children share a limit that does not apply to errors', () => {
  const { lines, log } = newLog();
  const logger = log.limitedLogger('net');
  for (let i = 0; i < 60; i++) logger.child('net', { i }).warn(`warning ${i}`);
  for (let i = 0; i < 60; i++) logger.error('error');
  expect(lines).toHaveLength(110);
});

test('long text from a client is truncated', () => {
  const { lines, log } = newLog();
  log.report(created('x'.repeat(30_000)));
  expect(lines[0]!['topic']).toBe(`${'x'.repeat(500)}…`);
});

test('the same problem of two clients is two events, so that a filter by client finds each', () => {
  const { lines, log } = newLog();
  for (const clientId of ['a', 'b', 'a']) log.report({ ...rejected('A', 'same'), fields: { error: 'A', clientId } });
  expect(lines).toHaveLength(1);
  expect(log.recent.after(0).events.map(({ count }) => count)).toEqual([1, 2]);
});
