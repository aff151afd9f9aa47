import { expect, test } from 'vitest';
import { formatForTerminal, type LogEntry, usesColour } from '../../../src/cli/terminal-format.ts';

const time = new Date(2030, 0, 2, 3, 4, 5, 6).toISOString();
const plain = (entry: Partial<LogEntry>): string =>
  formatForTerminal({ level: 'info', time, ...entry }, { colour: false });

test('an entry is one line with the local time, the level, the message and the fields', () => {
  expect(plain({ name: 'apis', msg: 'topic created', topic: 'a.b', client: 'my app', ids: [1], rack: null })).toBe(
    '03:04:05.006 INFO  apis: topic created  topic=a.b client="my app" ids=[1] rack=null\n',
  );
  expect(plain({ msg: 'stopping' })).toBe('03:04:05.006 INFO  stopping\n');
});

test.each(['\x1b[2J', '\x9b2J', '\r', '\n', '\x07', '\x7f', '\u2028', '\u202e'])(
  '%j is escaped wherever it appears',
  (character) => {
    const text = `a${character}b`;
    const line = plain({ name: text, msg: text, [text]: text, nested: { [text]: [text] }, error: text });
    expect(line).toMatch(/^[ -~]+\n$/);
  },
);

test('the frames of a stack trace follow the line, and are escaped too', () => {
  const error = 'Error: one\ntwo\n    at f (a.js:1)\n    at \x1b[2J\nthree';
  expect(plain({ msg: 'failed', error }).split('\n')).toEqual([
    '03:04:05.006 INFO  failed  error="Error: one\\ntwo"',
    '    at f (a.js:1)',
    '    at \\u001b[2J\\u000athree',
    '',
  ]);
});

test('colour is used only on a terminal and without NO_COLOR', () => {
  expect(usesColour(true, {})).toBe(true);
  expect(usesColour(true, { NO_COLOR: '' })).toBe(true);
  expect(usesColour(true, { NO_COLOR: '1' })).toBe(false);
  expect(usesColour(true, { TERM: 'dumb' })).toBe(false);
  expect(usesColour(false, {})).toBe(false);
  expect(formatForTerminal({ level: 'warn', time, msg: 'm' }, { colour: true })).toContain('\x1b[33mWARN \x1b[0m m');
});
