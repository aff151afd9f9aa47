import { expect, test } from 'vitest';
import { parse } from '../../support/parsed-line.ts';

test('the first screen of the help has the first steps, and says where to find more', () => {
  const lines = parse('--help').output.split('\n').slice(0, 24);
  const screen = lines.join('\n');
  for (const name of ['produce', 'consume', 'explain', 'run', 'check']) expect(screen).toContain(`$ ottla ${name} `);
  expect(screen).toContain('ottla <command> --help');
  expect(lines.filter((line) => line.length > 80)).toEqual([]);
});

test('the general help leaves the options of a broker to that of start', () => {
  const { output } = parse('--help');
  expect(output).not.toMatch(/^ {2}-/m);
  expect(output).toContain('ottla start --help');
});

test('every flag of start is listed under a task (FLAG_GROUPS in src/cli/help-text.ts)', () => {
  const ungrouped = /^Options:\n(.+\n)+/m.exec(parse('start --help').output)![0];
  expect(ungrouped.match(/--[\w-]+/g)).toEqual(['--help']);
});
