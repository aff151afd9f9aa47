// Runs the built ottla-spring jar on class paths that it does not support.
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { builtPackages, environmentWithoutNode } from '../../support/packages.ts';
import { run, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { downloadJars, firstMissing, JAVA_LINT, JAVA_REQUIREMENTS, suiteTitle } from '../../support/toolchain.ts';

const NAME = 'ottla-spring without a supported Spring';
const missing = await firstMissing(JAVA_REQUIREMENTS);
const title = missing === null ? NAME : suiteTitle(NAME, { kind: 'missing', what: missing });
const TIMEOUT_MS = 900_000;
const QUICK = '-XX:TieredStopAtLevel=1';
const NEEDS = 'ottla-spring needs the dependency spring-kafka-test 3.1 or later';
const GLOBAL = '-Dottla.global.enabled=true';
const project = join(import.meta.dirname, 'old-spring');

const bootJars = (version: string): Promise<string> =>
  downloadJars(`spring-boot-${version}`, 'pom.xml', project, { 'boot.version': version });

describe.skipIf(missing !== null)(title, { timeout: TIMEOUT_MS }, () => {
  let folder: string;
  let ottlaJars: string;
  beforeAll(async () => {
    const repository = join(await builtPackages('java'), 'maven');
    ottlaJars = readdirSync(repository, { recursive: true, encoding: 'utf8' })
      .filter((file) => /\d\.jar$/.test(file))
      .map((file) => join(repository, file))
      .join(':');
    const { path, remove } = temporaryFolder('old-spring');
    folder = path;
    const options = [`-J${QUICK}`, ...JAVA_LINT, '-cp', `${ottlaJars}:${await bootJars('2.7.18')}`];
    await runOrThrow('javac', [...options, '-d', folder, join(project, 'Uses.java')]);
    return remove;
  }, TIMEOUT_MS);

  async function outputOf(jars: string, classes: readonly string[], ...options: string[]): Promise<string> {
    const args = [QUICK, ...options, '-cp', `${folder}:${ottlaJars}:${jars}`, 'example.Uses', ...classes];
    const env = { ...environmentWithoutNode(), OTTLA_CACHE_DIR: join(folder, 'cache') };
    const { stdout, stderr } = await run('java', args, { cwd: folder, env, timeoutMs: TIMEOUT_MS });
    return stdout + stderr;
  }

  test('on Spring Boot 2.7, the annotation names the version and a remedy that works', async () => {
    const printed = await outputOf(await bootJars('2.7.18'), ['WithContext', 'WithoutContext', 'Unrelated', 'Remedy']);
    expect(printed).toMatch(new RegExp(`WithContext failed: .*${NEEDS}`));
    expect(printed).toMatch(new RegExp(`WithoutContext failed: .*${NEEDS}`));
    expect(printed).toContain('Unrelated passed: 1');
    expect(printed).toContain('Remedy passed: 1');
  });

  test('on Spring Boot 2.7 with only spring-kafka-test upgraded, the annotation names the version', async () => {
    const upgraded = (await bootJars('3.5.16')).split(':').find((jar) => jar.includes('/spring-kafka-test-'));
    const printed = await outputOf(`${upgraded}:${await bootJars('2.7.18')}`, ['WithContext']);
    expect(printed).toMatch(/WithContext failed: .*needs Spring Boot 3.2 or later, with JUnit 5.9/);
  });

  test('on Spring Boot 2.5, the global broker is silent until it is enabled', async () => {
    const jars = await bootJars('2.5.15');
    const printed = await outputOf(jars, ['Unrelated']);
    expect(printed).toContain('Unrelated passed: 1');
    expect(printed).not.toContain('NoSuchMethodError');
    expect(await outputOf(jars, ['Unrelated'], GLOBAL)).toMatch(new RegExp(`Unrelated failed: .*${NEEDS}`));
  });

  test('without Spring, the annotation and the global broker name the dependency', async () => {
    const jars = (await bootJars('2.7.18')).split(':').filter((jar) => !basename(jar).startsWith('spring'));
    const printed = await outputOf(jars.join(':'), ['WithoutContext'], GLOBAL);
    expect(printed).toMatch(new RegExp(`WithoutContext failed: .*${NEEDS}`));
    expect(printed).toContain(`ottla.global.enabled: ${NEEDS}`);
  });
});
