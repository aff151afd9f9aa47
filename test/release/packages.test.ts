/** Later releases must keep the public names and signatures of a release's Python, Java and Go packages. */
import { beforeAll, describe, expect, test } from 'vitest';
import { suiteTitle, toolsOf } from '../support/toolchain.ts';
import { testedPackage } from './cli-process.ts';
import { namesAddedBy, releasesSince95cfd12 } from './fixture.ts';
import { nameListers } from './package-names.ts';

for (const [language, prepare] of Object.entries(nameListers)) {
  const lister = await prepare();
  describe.skipIf(lister.kind === 'missing')(suiteTitle(`the ${language} package`, lister), () => {
    let current: Set<string>;
    beforeAll(async () => {
      current = new Set(await toolsOf(lister)(testedPackage));
    });

    test.each(releasesSince95cfd12)('has every name that release %s added', (release) => {
      expect(namesAddedBy(release, `${language}.txt`).filter((line) => !current.has(line))).toEqual([]);
    });
  });
}
