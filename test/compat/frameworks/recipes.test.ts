// Runs the Quarkus and Micronaut examples with the built jars, outside the checkout and without Node.js on the PATH.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { builtMaven, type Maven } from '../../support/maven.ts';
import { repositoryPath, temporaryFolder } from '../../support/processes.ts';
import { firstMissing, JAVA_REQUIREMENTS, suiteTitle } from '../../support/toolchain.ts';

const missing = await firstMissing(JAVA_REQUIREMENTS);
const title = missing === null ? 'the examples' : suiteTitle('the examples', { kind: 'missing', what: missing });
const TIMEOUT_MS = 900_000;
const FRAMEWORKS = [
  {
    name: 'quarkus',
    recipe: 'OttlaResource.java',
    settings: 'src/main/resources/application.properties',
    serializers: ['mp.messaging.outgoing.invoices.value.serializer'],
  },
  {
    name: 'micronaut',
    recipe: 'OttlaTestBase.java',
    settings: 'pom.xml',
    serializers: ['kafka.key.serializer', 'kafka.value.serializer'],
  },
];

const read = (...path: string[]): string => readFileSync(join(...path), 'utf8');
const testsOf = (name: string): string => `src/test/java/com/example/${name}`;

test.for(FRAMEWORKS)("the page for $name shows the example's code", ({ name, recipe, settings }) => {
  const page = read(repositoryPath, `docs/start/${name}.md`);
  const example = join(repositoryPath, 'examples', name);
  const blocks = [...page.matchAll(/^```\w+\n(.*?)^```/gms)].map((match) => match[1]!);
  const withoutImports = (file: string) => read(example, testsOf(name), file).replace(/^.*\nimport [^\n]*\n\n/s, '');
  expect(blocks).toEqual([withoutImports(recipe), withoutImports('OrderListenerTest.java'), expect.any(String)]);
  expect(read(example, settings)).toContain(blocks[2]);
  expect(read(example, 'pom.xml')).toContain(`version>${/tested with\s\w+ (\d+\.\d+\.\d+)/.exec(page)![1]}<`);
});

describe.skipIf(missing !== null)(title, { timeout: TIMEOUT_MS }, () => {
  let maven: Maven;
  beforeAll(async () => {
    maven = await builtMaven();
  }, TIMEOUT_MS);

  test.for(FRAMEWORKS)('$name passes without Docker, and explains a failure', async ({ name, serializers }) => {
    const { path, remove } = temporaryFolder(name);
    onTestFinished(remove);
    const filter = (file: string) => basename(file) !== 'target';
    cpSync(join(repositoryPath, 'examples', name), path, { recursive: true, filter });
    const run = (...args: string[]) =>
      maven(path, ['test', '-DargLine=-XX:TieredStopAtLevel=1 -XX:+UseSerialGC', ...args]);

    const printed = await run();
    expect(printed).toMatch(/Tests run: 2, Failures: 0, Errors: 0, Skipped: 0$/m);
    expect(printed.replace(/^.*Download(ing|ed) from .*$/gm, '')).not.toMatch(
      /docker|testcontainers|analytics|test resources service/i,
    );

    const failing = read(path, testsOf(name), 'OrderListenerTest.java')
      .replace('OrderListenerTest', 'FailingTest')
      .replace('"600"', '"601"');
    writeFileSync(join(path, testsOf(name), 'FailingTest.java'), failing);
    cpSync(join(import.meta.dirname, 'RegistryProbe.java'), join(path, 'src/test/java/probe/RegistryProbe.java'));
    const failed = await run(
      '-Dmaven.test.failure.ignore',
      ...serializers.map((key) => `-D${key}=probe.RegistryProbe`),
    );
    expect(failed).toMatch(/Tests run: 4, Failures: 1, Errors: 0, Skipped: 0$/m);
    expect(failed).toMatch(/The registry has the types .*AVRO/);
    const report = read(path, `target/surefire-reports/com.example.${name}.FailingTest.txt`);
    expect(report).toMatch(/Suppressed: .*NOT_ENOUGH_REPLICAS/s);
  });
});
