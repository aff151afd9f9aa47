// Every argument, flag and setting that names a file must have a row in bench/cost/file-rows.ts.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { fileRows } from '../../bench/cost/file-rows.ts';
import { brokerConfigs } from '../../src/config/definitions/broker-configs.ts';
import { ottlaConfigs } from '../../src/config/definitions/ottla-configs.ts';
import { flagOf, OPTION_ROWS } from '../../src/local/start/option-table.ts';
import { repositoryPath } from '../support/processes.ts';

const entries = new Set(fileRows.map(({ entry }) => entry));

test('every flag that takes a file has a row', () => {
  const folder = join(repositoryPath, 'src/cli');
  const flags = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts'))
    .flatMap((path) => [
      ...readFileSync(join(folder, path), 'utf8').matchAll(/(--[\w-]+) <[^>]*(file|path|properties)[^>]*>'/gi),
    ])
    .map(([, flag]) => flag!);
  flags.push(
    ...OPTION_ROWS.flatMap(([name, { flag }]) => (/<.*(file|dir)>/.test(flag?.[0] ?? '') ? flagOf(name)! : [])),
  );
  expect(flags).toContain('--command-config');
  expect(flags.filter((flag) => !entries.has(flag))).toEqual([]);
});

test('every setting that names a file, and has an effect, has a row', () => {
  const names = Object.entries({ ...brokerConfigs, ...ottlaConfigs })
    .filter(([name, { acts }]) => acts && /\.(file|location)$/.test(name))
    .map(([name]) => name);
  expect(names).toContain('ssl.keystore.location');
  expect(names.filter((name) => !entries.has(name))).toEqual([]);
});
