/** Later releases must keep a release's flags, routes, fields and metrics. The first release lists its own in `5dc382f/cli.test.ts`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import { testedPackage } from './cli-process.ts';
import { releases } from './fixture.ts';
import { surfaceOf } from './surface.ts';

let current: Set<string>;
beforeAll(async () => {
  current = new Set(await surfaceOf(testedPackage));
});

test.each(releases.filter((name) => name !== '5dc382f'))('everything that release %s offered is present', (release) => {
  const promised = readFileSync(join(import.meta.dirname, release, 'surface.txt'), 'utf8');
  expect(promised.split('\n').filter((line) => line !== '' && !current.has(line))).toEqual([]);
});
