// Runs the recipes of docs/start/spark-and-flink.md, and compares their output with the page's. They use fixed ports, so they run
// in a network namespace, and what a reader would download is fetched beforehand.

import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { runOnLoopback, TIMEOUT_MS } from '../../support/loopback.ts';
import { stepsOf } from '../../support/page-steps.ts';
import { repositoryPath, temporaryFolder } from '../../support/processes.ts';
import {
  downloadJars,
  firstMissing,
  JAVA_REQUIREMENTS,
  prepareNamespaces,
  preparePython,
  suiteTitle,
  toolsOf,
} from '../../support/toolchain.ts';

const here = import.meta.dirname;
const read = (...path: string[]) => readFileSync(join(...path), 'utf8');
const [, start, spark, flink] = read(repositoryPath, 'docs/start/spark-and-flink.md').split(/^## /m);

const what = await firstMissing(JAVA_REQUIREMENTS);
const java = what === null ? await prepareNamespaces() : ({ kind: 'missing', what } as const);

async function follow(recipe: string, { brokerFlags = '', bin = '', lib = '' }): Promise<void> {
  const { path, remove } = temporaryFolder('recipe');
  onTestFinished(remove);
  if (lib !== '') symlinkSync(lib, join(path, 'lib'));
  writeFileSync(join(path, 'npx'), `#!/bin/sh\nshift\nexec node "${ottlaMainPath()}" "$@"\n`, { mode: 0o755 });
  // The machine's name may resolve to an address that the namespace lacks.
  writeFileSync(join(path, 'hosts'), `127.0.0.1 localhost ${hostname()}\n`);

  const steps = stepsOf(recipe.replace(/^```xml\n.*?^```$/ms, ''));
  for (const step of steps) if (step.kind === 'file') writeFileSync(join(path, step.name), step.text);
  const commands = steps.filter((step) => step.kind === 'command');
  const last = commands.pop()!;
  const script = [
    `${stepsOf(start)[0].text} ${brokerFlags} &`,
    'npx ottla wait --port 9092',
    ...commands.map(({ text }) => text),
    // The page shows what a terminal gets.
    'script -qec "$0" /dev/null > printed',
  ];
  const result = await runOnLoopback(['bash', '-ec', script.join('\n'), last.text], path, {
    PATH: [path, bin, process.env['PATH']].filter(Boolean).join(delimiter),
    JAVA_TOOL_OPTIONS: `-XX:TieredStopAtLevel=1 -XX:-UsePerfData -Djava.io.tmpdir=${path} -Djdk.net.hosts.file=${path}/hosts`,
  });
  expect(result.exitCode, result.stdout + result.stderr).toBe(0);
  expect(stripVTControlCharacters(read(path, 'printed')).replaceAll('\r', '')).toBe(last.shown!.output);
}

describe.skipIf(java.kind === 'missing')(suiteTitle('Spark', java), { timeout: TIMEOUT_MS }, () => {
  test('the job keeps the large orders', async ({ skip }) => {
    const python = await preparePython(join(here, 'requirements.txt'));
    if (python.kind === 'missing') skip(`${python.what} missing`);
    const [flag, group, artifact, version] = /--packages (\S+):(\S+):(\S+)/.exec(spark)!;
    expect(read(here, 'pom-spark.xml')).toContain(
      `<groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version>`,
    );
    expect(spark).toContain(`\`pip install ${read(here, 'requirements.txt').trim()}\``);
    const jars = await downloadJars('spark-jars', 'pom-spark.xml', here);
    await follow(spark.replace(flag, `--jars '${jars.replaceAll(':', ',')}'`), {
      bin: dirname(toolsOf(python).python),
    });
  });
});

describe.skipIf(java.kind === 'missing')(suiteTitle('Flink', java), { timeout: TIMEOUT_MS }, () => {
  test.each(['', '--emulate 3.9'])(
    'the exactly-once job commits its output, with the flags %j',
    async (brokerFlags) => {
      expect(flink.match(/<dependency>.*/g)).toEqual(read(here, 'pom-flink.xml').match(/<dependency>.*/g));
      const jars = await downloadJars('flink-jars', 'pom-flink.xml', here);
      expect(jars).toContain('/kafka-clients-4.');
      await follow(flink, { brokerFlags, lib: dirname(jars.split(':')[0]) });
    },
  );
});
