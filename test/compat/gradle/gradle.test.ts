// Runs Gradle builds against the built jars, outside the checkout and without Node.js on the PATH.
import { appendFileSync, cpSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { useOwnBuild } from '../../../.ci/own-build.ts';
import { nodeVersionOf, type Platform, thisPlatform } from '../../../scripts/packaging/node-runtime.ts';
import { builtPackages, environmentWithoutNode } from '../../support/packages.ts';
import { repositoryPath, run, temporaryFolder } from '../../support/processes.ts';
import { condaProgram, firstMissing, JAVA_REQUIREMENTS, MICROMAMBA, suiteTitle } from '../../support/toolchain.ts';
import { versionsOf } from '../released/history.ts';

const GRADLE = 'gradle=9.3.1';
const timeoutMs = 900_000;
const missing = await firstMissing([...JAVA_REQUIREMENTS, MICROMAMBA]);
const title = missing === null ? 'Gradle' : suiteTitle('Gradle', { kind: 'missing', what: missing });
const examples = await versionsOf('examples/gradle-kotlin');

/** Each line ignores a null. */
const UNCHECKED = [
  'fun method(record: dev.ottla.KafkaRecord) = record.text().length',
  'fun component(event: dev.ottla.KafkaEvent) = event.topic().length',
  'fun property(event: dev.ottla.KafkaEvent) = event.topic.length',
  'fun bytes(record: dev.ottla.KafkaRecord) = record.value().size',
  'fun item(record: dev.ottla.BrowsedRecord) = record.columns()[0].length',
  'fun returned(kafka: dev.ottla.Ottla): String = kafka.schemaRegistryUrl()',
];

function copyOf(example: string, root = repositoryPath): string {
  const { path, remove } = temporaryFolder('gradle');
  onTestFinished(remove);
  const filter = (file: string): boolean => !['build', '.gradle'].includes(basename(file));
  cpSync(join(root, 'examples', example), path, { recursive: true, filter });
  useOwnBuild(path);
  return path;
}

async function gradleTest(cwd: string): Promise<string> {
  const gradle = await condaProgram(GRADLE, 'gradle');
  const args = [
    '--no-daemon',
    '-Pkotlin.compiler.execution.strategy=in-process',
    `-Pottla.repository=${join(await builtPackages('java'), 'maven')}`,
    'test',
  ];
  const env = {
    ...environmentWithoutNode(),
    GRADLE_USER_HOME: join(repositoryPath, '.cache', 'gradle-home'),
    JAVA_TOOL_OPTIONS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC',
    OTTLA_CACHE_DIR: join(cwd, 'cache'),
  };
  const { stdout, stderr } = await run(gradle, args, { cwd, env, timeoutMs });
  return stdout + stderr;
}

describe.skipIf(missing !== null)(title, { timeout: timeoutMs }, () => {
  test.each(examples)('the Kotlin build of %s names no platform', async (_, root) => {
    const printed = await gradleTest(copyOf('gradle-kotlin', root));
    expect(printed).toContain('BUILD SUCCESSFUL');
    expect(printed.match(/ PASSED$/gm)).toHaveLength(2);
    expect(printed).not.toMatch(/w: .*OrdersTest/);
  });

  test('Kotlin refuses code that ignores a null', async () => {
    const project = copyOf('gradle-kotlin');
    writeFileSync(join(project, 'src/test/kotlin/Unchecked.kt'), UNCHECKED.join('\n'));
    const printed = await gradleTest(project);
    for (const index of UNCHECKED.keys())
      expect.soft(printed).toMatch(new RegExp(`e: .*Unchecked.kt:${index + 1}:.*(nullable|String\\?)`));
  });

  test('a build that names its platform works', async () => {
    const project = copyOf('junit-kafka-clients');
    const line = `dependencies { testRuntimeOnly("dev.ottla:ottla-node-${thisPlatform}:${nodeVersionOf(thisPlatform as Platform)}") }`;
    appendFileSync(join(project, 'build.gradle.kts'), line);
    const printed = await gradleTest(project);
    expect(printed).toContain('BUILD SUCCESSFUL');
    expect(printed.match(/ PASSED$/gm)).toHaveLength(3);
  });
});
