import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readOffsets } from '../../../src/cli/kafka-tools/partitions/json-files.ts';
import { ToolOptions } from '../../../src/cli/kafka-tools/tool-options.ts';
import { temporaryFolder } from '../../support/processes.ts';

const folder = temporaryFolder('json-files');
afterAll(folder.remove);
const offsets = (topic) => JSON.stringify({ partitions: [{ topic, partition: 0, offset: 1 }] });

function read(text) {
  const path = join(folder.path, 'offsets.json');
  writeFileSync(path, text);
  const warnings = [];
  const options = new ToolOptions({}, []);
  options.onWarning = (sentence) => warnings.push(sentence);
  return [readOffsets(options, path).map(({ topic }) => topic), warnings];
}

test('uses the first value, and warns of any other text', () => {
  expect(read(`${offsets('a')} \r\n`)).toEqual([['a'], []]);
  expect(read(`${offsets('a')}\n  EOF\n${offsets('b')}`)).toEqual([['a'], [expect.stringContaining('is ignored')]]);
});

test.each([
  ['levels of nesting', '['.repeat(2000)],
  ['more than 2000000 values', `[${'[],'.repeat(2_000_000)}`],
  ['at most 32767 bytes', offsets('é'.repeat(20_000))],
  ['not valid JSON', offsets('a').slice(0, -1)],
])('refuses a file: %s', (message, text) => {
  expect(() => read(text)).toThrow(message);
});
