// Follows the examples of a page against the build, in a new project.

import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { examplesOf, guidePages, type Step, stepsOf } from '../../support/page-steps.ts';
import { repositoryPath, run, temporaryFolder } from '../../support/processes.ts';
import { Reader } from './reader.ts';

/** What an example prints, or a further command that shows its effect. Programs have their own assertions. */
const RESULTS: Record<string, readonly [output: RegExp, command?: string]> = {
  'guides/cloud-logins.md': [/"running"/, 'npx ottla logins status --json --user alice:secret'],
  'guides/console.md': [/<title>.*Ottla/, "curl -fL --noproxy '*' --compressed -H 'Accept: text/html' localhost:9092"],
  'guides/durability.md': [/^log.flush.interval.messages\tstartup\t1\b/m, 'npx ottla configs --broker 1'],
  'guides/operations.md': [/"msg":"stopped"/, 'cat .ottla/ottla-9092.log'],
  'guides/security.md': [/^paid\npayments\t/m],
  'guides/share-and-streams-groups.md': [/\tearliest/, 'npx ottla configs --group workers'],
  'testing/check-libraries.md': [/\| FAIL \| 1 of 1/],
  'testing/check.md': [
    /\| FAIL \| 1 of 1/,
    `node "${repositoryPath}/test/compat/check-libraries/matrix.ts" kafkajs/unawaited`,
  ],
  'testing/shortcuts.md': [/^ottla.shortcuts.enable\t/m],
};

const main = join(repositoryPath, 'dist/bundle/main.cjs');

/** The project has Ottla, kafkajs, and a service that copies `orders` to `paid`. */
function createProject(path: string): void {
  mkdirSync(join(path, 'node_modules'));
  symlinkSync(repositoryPath, join(path, 'node_modules/ottla'));
  symlinkSync(join(repositoryPath, 'node_modules/kafkajs'), join(path, 'node_modules/kafkajs'));
  cpSync(join(repositoryPath, 'test/compat/check-libraries/node/kafkajs.cjs'), join(path, 'service.js'));
  const scripts = { start: 'node service.js', test: 'npx ottla run -- npx ottla configs --broker 1' };
  writeFileSync(join(path, 'package.json'), JSON.stringify({ scripts }));
  // This saves npm's startup time in each command. readme.test.ts uses the real npx.
  const npx = `#!/bin/sh\n[ "$1" = ottla ] && shift && OTTLA_LAUNCHER="$0\nottla" exec node "${main}" "$@"\n`;
  writeFileSync(join(path, 'npx'), npx, { mode: 0o755 });
}

const TUTORIAL = 'start/tutorial.md';

/** Returns the steps of each page of the manual in `root`, by its path in docs/. */
export function openingsOf(root: string): Map<string, Step[]> {
  const pages = guidePages(join(root, 'docs'));
  for (const page of [TUTORIAL, 'start/run.md', 'start/project.md', 'reference/command-line.md'])
    pages.set(page, readFileSync(join(root, 'docs', page), 'utf8'));
  // No block of the tutorial is skipped. readme.test.ts runs its installation.
  const stepsIn = (page: string, text: string): Step[] =>
    page === TUTORIAL ? stepsOf(text.split('## Start a cluster')[1]!) : examplesOf(text);
  return new Map([...pages].map(([page, text]) => [page, stepsIn(page, text)]));
}

export async function followOpening(page: string, steps: readonly Step[]): Promise<void> {
  const folder = temporaryFolder('opening');
  const { path } = folder;
  onTestFinished(async () => {
    // The reader cannot end a broker that has left its terminal.
    if (JSON.stringify(steps).includes('npx ottla start --detach'))
      await run(process.execPath, [main, 'stop', '--data-dir', join(path, 'data')]);
    folder.remove();
  });
  createProject(path);
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(OTTLA_|KAFKA_|VITEST|npm_config_local_prefix$)/.test(name),
  );
  const env = {
    ...Object.fromEntries(inherited),
    PATH: [path, process.env['PATH']].join(delimiter),
    // The pages leave out this warning of kafkajs, which the tutorial explains.
    NODE_OPTIONS: '--disable-warning=TimeoutNegativeWarning',
  };
  const reader = new Reader({ directory: path, scratchPath: path, env });

  const [output, command] = RESULTS[page] ?? [];
  await reader.follow(command === undefined ? steps : [...steps, { kind: 'command', text: command }]);
  if (output !== undefined) expect([...reader.outputs.values()].join('')).toMatch(output);
}
