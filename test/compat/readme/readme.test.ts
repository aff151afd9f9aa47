// Runs every command and example of the README in order, in a copy of the repository, and then those of the pages that continue from it.

import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { stepsOf } from '../../support/page-steps.ts';
import { repositoryPath, temporaryFolder } from '../../support/processes.ts';
import { prepareJava, suiteTitle } from '../../support/toolchain.ts';
import { copyClone, isPublished, pageText } from './clone.ts';
import { Reader } from './reader.ts';

/** What npm and Vitest set for this run, and what would configure the brokers. */
const NOT_INHERITED = /^(npm_(package|lifecycle)_|npm_config_local_prefix$|INIT_CWD$|VITEST|NODE_ENV$|OTTLA_|KAFKA_)/;

const [FIRST_FOLDER, BROKER_FOLDER] = isPublished ? ['.', 'my-app'] : ['ottla', 'ottla'];

const java = await prepareJava();

describe('the documented commands', { timeout: 900_000 }, () => {
  let folder: ReturnType<typeof temporaryFolder>;
  let reader: Reader;

  /** Follows the page up to the heading `end`, if one is given. */
  async function follow(page: string, directory: string, end?: string): Promise<void> {
    reader.directory = join(folder.path, directory);
    const text = pageText(page);
    await reader.follow(stepsOf(end === undefined ? text : text.split(end)[0]!));
  }

  const outputOf = (command: RegExp) => [...reader.outputs].findLast(([text]) => command.test(text))?.[1];

  beforeAll(async () => {
    folder = temporaryFolder('readme');
    await copyClone(join(folder.path, 'ottla'));
    // Apache Kafka's scripts: the tests' wrappers, and one more for the server.
    const bin = join(folder.path, 'bin');
    mkdirSync(bin);
    writeFileSync(
      join(bin, 'kafka-server-start.sh'),
      '#!/bin/sh\nexec kafka-run-class.sh -Xmx512m kafka.Kafka "$@"\n',
      {
        mode: 0o755,
      },
    );
    const env = {
      ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !NOT_INHERITED.test(name))),
      PATH: [bin, join(repositoryPath, 'test/compat/java/bin'), process.env['PATH']].join(delimiter),
      OTTLA_KAFKA_CLASSPATH: java.kind === 'ready' ? java.tools.classPath : '',
      npm_config_prefer_offline: 'true',
      npm_config_audit: 'false',
    };
    reader = new Reader({ directory: join(folder.path, 'ottla'), scratchPath: folder.path, env });
  });

  afterAll(() => folder.remove());

  test('README.md', async () => {
    if (isPublished) await reader.follow(['npm test', 'npm pack'].map((text) => ({ kind: 'command', text })));
    await follow('README.md', FIRST_FOLDER);
    expect(outputOf(/^npx ottla consume /)).toBe('hello\n');
    expect(outputOf(/^npm test$/)).toMatch(/^[1-9]\d* passed, 0 failed$/m);
  });

  test('docs/start/install.md', () => follow('docs/start/install.md', FIRST_FOLDER));

  test('the opening of docs/start/global-setup.md', () =>
    follow('docs/start/global-setup.md', 'first-project', '\n## '));

  test("the commands of docs/start/ci.md's workflow", async () => {
    const { jobs } = parse(/```yaml\n(.*?)```/s.exec(pageText('docs/start/ci.md'))![1]);
    const commands = ['npm pkg set scripts.test="vitest run"', ...jobs.test.steps.flatMap(({ run }) => run ?? [])];
    reader.directory = join(folder.path, 'first-project');
    await reader.follow(commands.map((text) => ({ kind: 'command', text })));
    expect(outputOf(/^npx ottla run -- npm test$/)).toContain('1 passed');
  });

  test('the installation of docs/start/tutorial.md', () =>
    follow('docs/start/tutorial.md', FIRST_FOLDER, '## Start a cluster'));

  test('docs/testing/embedding.md', () => follow('docs/testing/embedding.md', 'my-app'));

  test('docs/start/test-frameworks.md', () => follow('docs/start/test-frameworks.md', 'my-app'));

  // The pages' other blocks are fragments, or commands that openings.test.ts runs.
  test.each(['docs/testing/testing-with-ottla.md', 'docs/guides/schema-registry.md'])(
    'the complete programs of %s',
    async (page) => {
      const text = readFileSync(join(repositoryPath, page), 'utf8');
      const steps = stepsOf(text.replace(/^```(ts|sh|console|python|java|go)\n[\s\S]*?^```$/gm, ''));
      expect(steps).not.toEqual([]);
      reader.directory = join(folder.path, 'my-app');
      await reader.follow(steps);
    },
  );

  // This secures the README's directory, so Apache Kafka takes over one with certificates and ACLs in the next test.
  test('docs/guides/security.md', async () => {
    await follow('docs/guides/security.md', BROKER_FOLDER, '## The flags');
    expect(outputOf(/^npx ottla consume payments/)).toBe('paid\n');
    expect(outputOf(/^npx ottla topics .*bob\.conf/)).toBe('payments\t1\t1\n');
  });

  test.skipIf(java.kind === 'missing')(suiteTitle('docs/migrate/migrating.md', java), async () => {
    await follow('docs/migrate/migrating.md', BROKER_FOLDER);
    // The record that the README produced has moved to Apache Kafka.
    expect(outputOf(/^kafka-get-offsets/)).toContain('greetings:0:1\n');
  });
});
