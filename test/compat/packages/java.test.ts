// Runs the built ottla and ottla-junit jars in projects outside the checkout, without Node.js on the PATH.
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { builtMaven, type Maven } from '../../support/maven.ts';
import { repositoryPath, temporaryFolder } from '../../support/processes.ts';
import { expectSameReport } from '../../support/same-report.ts';
import { firstMissing, JAVA_REQUIREMENTS, suiteTitle } from '../../support/toolchain.ts';
import { versionsOf } from '../released/history.ts';

const missing = await firstMissing(JAVA_REQUIREMENTS);
const title = missing === null ? 'Java' : suiteTitle('Java', { kind: 'missing', what: missing });
const TIMEOUT_MS = 900_000;
const EXAMPLE = 'examples/junit-kafka-clients';
const examples = await versionsOf(EXAMPLE);

const read = (path: string): string => readFileSync(join(repositoryPath, path), 'utf8');

describe.skipIf(missing !== null)(title, { timeout: TIMEOUT_MS }, () => {
  let maven: Maven;
  beforeAll(async () => {
    maven = await builtMaven();
  }, TIMEOUT_MS);

  /** Returns the number of tests that passed, and the text of one report, which includes the class path. */
  async function mavenTest(project: string, ...args: string[]): Promise<{ passed: number; report: string }> {
    const { path, remove } = temporaryFolder('java project');
    onTestFinished(remove);
    cpSync(resolve(repositoryPath, project), path, { recursive: true, filter: (file) => basename(file) !== 'target' });
    const printed = await maven(path, ['test', ...args]);
    const reports = join(path, 'target', 'surefire-reports');
    return {
      passed: Number(/Tests run: (\d+), Failures: 0, Errors: 0, Skipped: 0$/m.exec(printed)?.[1]),
      report: readFileSync(join(reports, readdirSync(reports).find((name) => name.endsWith('.xml'))!), 'utf8'),
    };
  }

  test('the jars pass their tests on JUnit 5.11', async () => {
    const { passed, report } = await mavenTest('packages/java/tests');
    expect(passed).toBeGreaterThanOrEqual(50);
    expect(report).toContain('junit-jupiter-api-5.11.');
  });

  test('parallel tests are also scheduled on JUnit 6, which takes the locks itself', async () => {
    const only = '-Dtest=SchedulingTest#overlaps*+separates*+ends*,ExtensionTest#shares*+applies*';
    const { passed, report } = await mavenTest('packages/java/tests', '-Djunit.version=6.1.3', only);
    expect(passed).toBe(5);
    expect(report).toContain('junit-jupiter-api-6.');
  });

  test('JUnit prints the same report as the other frameworks', async () => {
    const { path, remove } = temporaryFolder('java report');
    onTestFinished(remove);
    const code = `
import dev.ottla.*;

@dev.ottla.junit.OttlaTest(topics = {"orders", "payments"})
class ReportTest {
  @org.junit.jupiter.api.Test
  void fails(Ottla kafka) {
    kafka.produce("orders", NewRecord.of("a"));
    kafka.produce("orders.dlq", NewRecord.of("a"));
    kafka.seek("billing", Seek.toEarliest().topic("orders"));
    kafka.fault(new FaultRule().api("Produce").topic("payments").error("NOT_ENOUGH_REPLICAS"));
    throw new AssertionError();
  }
}`;
    mkdirSync(join(path, 'src/test/java'), { recursive: true });
    writeFileSync(join(path, 'src/test/java/ReportTest.java'), code);
    writeFileSync(join(path, 'pom.xml'), read(`${EXAMPLE}/pom.xml`));
    expectSameReport(await maven(path, ['test', '-Dmaven.test.failure.ignore']));
  });

  test.each(examples)(`${EXAMPLE} of %s passes on JUnit 6`, async (_, root) => {
    const { passed, report } = await mavenTest(
      join(root, EXAMPLE),
      '-DargLine=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC',
    );
    expect(passed).toBe(3);
    expect(report).toContain('junit-jupiter-api-6.');
  });
});

test.for([`${EXAMPLE}/build.gradle.kts`, 'examples/gradle-kotlin/build.gradle.kts', 'docs/start/java.md'])(
  '%s has the current group and version',
  (path) => {
    const group = /<groupId>([^<]+)<\/groupId>\s*<artifactId>ottla-junit</.exec(read(`${EXAMPLE}/pom.xml`))![1];
    expect(read(path)).toContain(`"${group}:ottla-junit:${JSON.parse(read('package.json')).version}"`);
  },
);
