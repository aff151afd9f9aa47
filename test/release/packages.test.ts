/** Later releases must keep the public names and signatures of a release's Python, Java and Go packages. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { suiteTitle, toolsOf } from '../support/toolchain.ts';
import { testedPackage } from './cli-process.ts';
import { releasesSince95cfd12 } from './fixture.ts';
import { nameListers } from './package-names.ts';

for (const [language, prepare] of Object.entries(nameListers)) {
  const lister = await prepare();
  describe.skipIf(lister.kind === 'missing')(suiteTitle(`the ${language} package`, lister), () => {
    let current: Set<string>;
    beforeAll(async () => {
      current = new Set(await toolsOf(lister)(testedPackage));
    });

    test.each(releasesSince95cfd12)('has every name of release %s', (release) => {
      const promised = readFileSync(join(import.meta.dirname, release, `${language}.txt`), 'utf8').trim();
      expect(promised.split('\n').filter((line) => !current.has(line))).toEqual([]);
    });
  });
}
