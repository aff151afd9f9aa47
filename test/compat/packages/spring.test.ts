// Runs the built ottla-spring jar in projects outside the checkout, without Node.js on the PATH.
import { cpSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { isMet } from '../../../bench/harness/bench.ts';
import { builtMaven, type Maven } from '../../support/maven.ts';
import { repositoryPath, temporaryFolder } from '../../support/processes.ts';
import { firstMissing, JAVA_REQUIREMENTS, suiteTitle } from '../../support/toolchain.ts';
import { goalsOf, smokeRows } from '../bench/smoke-runs.ts';

const missing = await firstMissing(JAVA_REQUIREMENTS);
const title = missing === null ? 'ottla-spring' : suiteTitle('ottla-spring', { kind: 'missing', what: missing });
const TIMEOUT_MS = 900_000;

describe.skipIf(missing !== null)(title, { timeout: TIMEOUT_MS }, () => {
  let maven: Maven;
  beforeAll(async () => {
    maven = await builtMaven();
  }, TIMEOUT_MS);

  function copyOf(project: string): ReturnType<typeof temporaryFolder> {
    const folder = temporaryFolder('spring');
    cpSync(join(repositoryPath, project), folder.path, {
      recursive: true,
      filter: (file) => basename(file) !== 'target',
    });
    return folder;
  }

  /** Returns the number of tests that passed, and the names of the jars on their class path. */
  async function mavenTest(project: string, ...args: string[]): Promise<{ passed: number; jars: string[] }> {
    const { path, remove } = copyOf(project);
    try {
      const printed = await maven(path, ['test', '-DargLine=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC', ...args]);
      const reports = join(path, 'target', 'surefire-reports');
      const report = readdirSync(reports).find((name) => name.endsWith('.xml'))!;
      const classPath = /name="java.class.path" value="([^"]*)"/.exec(readFileSync(join(reports, report), 'utf8'))![1]!;
      return {
        passed: Number(/Tests run: (\d+), Failures: 0, Errors: 0, Skipped: 0$/m.exec(printed)?.[1]),
        jars: classPath.split(':').map((jar) => basename(jar)),
      };
    } finally {
      remove();
    }
  }

  test.for([3, 4])("passes its tests on Spring Boot %i, without Kafka's server", async (major) => {
    const { passed, jars } = await mavenTest('packages/java/ottla-spring/tests', `-Pboot${major}`);
    expect(passed).toBeGreaterThanOrEqual(42);
    expect(jars).toContainEqual(expect.stringMatching(`^spring-boot-${major}\\.`));
    expect(jars).toContainEqual(expect.stringMatching(`^spring-kafka-test-${major}\\.`));
    expect(jars.filter((jar) => /^(kafka_|kafka-server|scala)/.test(jar))).toEqual([]);
  });

  test('names the version that it needs on Spring Boot 3.0', async ({ onTestFinished }) => {
    const { path, remove } = copyOf('packages/java/ottla-spring/tests');
    onTestFinished(remove);
    await maven(path, ['test-compile', '-Pboot3']);
    const old = ['-Pboot3', '-Dboot.version=3.0.13', '-Dconnections.version=3.5.16'];
    const printed = await maven(path, ['surefire:test', ...old, '-Dtest=ResetTest', '-Dmaven.test.failure.ignore']);
    expect(printed).toContain('Spring Boot 3.2 or later');
    expect(printed).not.toContain('IncompatibleClassChangeError');
  });

  test('examples/spring-boot passes', async () => {
    expect((await mavenTest('examples/spring-boot')).passed).toBe(3);
  });

  test('the benchmark runs with both annotations', async () => {
    const rows = await smokeRows('spring');
    for (const { name, value, apache } of rows) expect(Math.min(value, apache ?? 0), name).toBeGreaterThan(0);
    const judged = goalsOf('spring').map((goal) =>
      rows.filter((row) => goal.row.test(row.name) && isMet(row) !== null),
    );
    expect(judged.map((matching) => matching.length)).toEqual([1, 1]);
  });
});
