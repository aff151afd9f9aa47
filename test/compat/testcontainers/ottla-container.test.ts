// Runs the built ottla-testcontainers jar in projects outside the checkout, without Node.js on the PATH.
import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { builtMaven } from '../../support/maven.ts';
import { repositoryPath, temporaryFolder } from '../../support/processes.ts';
import { firstMissing, JAVA_REQUIREMENTS, suiteTitle } from '../../support/toolchain.ts';

const NAME = 'ottla-testcontainers';
const missing = await firstMissing(JAVA_REQUIREMENTS);
const title = missing === null ? NAME : suiteTitle(NAME, { kind: 'missing', what: missing });

describe.skipIf(missing !== null)(title, { timeout: 900_000 }, () => {
  test.for([
    ['examples/testcontainers', '2', 2, []],
    [`packages/java/${NAME}/tests`, '1.21', 15, ['-Pboot3']],
    [`packages/java/${NAME}/tests`, '2', 15, ['-Pboot4']],
  ] as const)('%s passes with Testcontainers %s', async ([project, version, count, args]) => {
    const maven = await builtMaven();
    const { path, remove } = temporaryFolder('testcontainers');
    onTestFinished(remove);
    cpSync(join(repositoryPath, project), path, { recursive: true, filter: (file) => basename(file) !== 'target' });
    // The example also runs the first example of the manual's page.
    const page = readFileSync(join(repositoryPath, 'docs/migrate/testcontainers.md'), 'utf8');
    const [, file, code] = /Save this as `(\S+)`.*?```java\n(.*?)```/s.exec(page)!;
    if (project.startsWith('examples/')) writeFileSync(join(path, file), code);
    const printed = await maven(path, ['test', '-DargLine=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC', ...args]);
    expect(printed).toContain(`Tests run: ${count}, Failures: 0, Errors: 0, Skipped: 0\n`);
    const reports = join(path, 'target', 'surefire-reports');
    const report = readdirSync(reports).find((name) => name.endsWith('.xml'))!;
    expect(readFileSync(join(reports, report), 'utf8')).toContain(`/testcontainers-${version}.`);
  });
});
