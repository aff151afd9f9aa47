/** Later releases must keep a release's flags, routes, fields and metrics. The first release lists its own in `5dc382f/cli.test.ts`. */
import { beforeAll, expect, test } from 'vitest';
import { testedPackage } from './cli-process.ts';
import { namesAddedBy, releases } from './fixture.ts';
import { surfaceOf } from './surface.ts';

let current: Set<string>;
beforeAll(async () => {
  current = new Set(await surfaceOf(testedPackage));
});

test.each(releases.filter((name) => name !== '5dc382f'))('everything that release %s added is present', (release) => {
  expect(namesAddedBy(release, 'surface.txt').filter((line) => !current.has(line))).toEqual([]);
});
