// The Go module and its example project, outside the checkout, with the `ottla` command of the release archive.
import { cpSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { builtPackages, environmentWithoutNode } from '../../support/packages.ts';
import { repositoryPath, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { firstMissing, suiteTitle } from '../../support/toolchain.ts';

const TIMEOUT_MS = 900_000;
const what = await firstMissing([{ what: 'go', command: 'go', args: ['version'] }]);
const title = suiteTitle('the Go module', what === null ? { kind: 'ready', tools: null } : { kind: 'missing', what });

describe.skipIf(what !== null)(title, { timeout: TIMEOUT_MS }, () => {
  let folder: ReturnType<typeof temporaryFolder>;
  let root: string;
  let binPath: string;
  let env: NodeJS.ProcessEnv;

  const goTest = (project: string, variables: NodeJS.ProcessEnv): Promise<string> =>
    runOrThrow('go', ['test', '-count=1', './...'], {
      cwd: join(root, project),
      env: { ...env, ...variables },
      timeoutMs: TIMEOUT_MS,
    });

  beforeAll(async () => {
    const archives = join(await builtPackages('archives'), 'archives');
    const suffix = `-${process.platform}-${process.arch}.tar.gz`;
    const archive = readdirSync(archives).find((name) => name.endsWith(suffix))!;
    folder = temporaryFolder('go');
    root = join(folder.path, 'my projects');
    mkdirSync(join(root, 'archive'), { recursive: true });
    await runOrThrow('tar', ['-xzf', join(archives, archive), '--strip-components=1', '-C', join(root, 'archive')]);
    binPath = join(root, 'archive', 'bin');
    for (const project of ['packages/go', 'examples/go-franz']) {
      cpSync(join(repositoryPath, project), join(root, project), { recursive: true });
    }
    env = { ...environmentWithoutNode(), OTTLA_CACHE_DIR: join(root, 'cache') };
  }, TIMEOUT_MS);

  afterAll(() => folder?.remove());

  test('passes its own tests with the command in OTTLA_BINARY', async () => {
    const output = await goTest('packages/go', { OTTLA_BINARY: join(binPath, 'ottla') });
    expect(output).toMatch(/^ok\s+ottla\/ottlatest\s+[\d.]+s$/m);
  });

  test('runs the franz-go example with the command on the PATH', async () => {
    const PATH = `${binPath}${delimiter}${env['PATH']}`;
    expect(await goTest('examples/go-franz', { PATH })).toMatch(/^ok\s+billing\s+[\d.]+s$/m);
  });

  test('installs and runs as docs/start/go.md says, without a download', async () => {
    const page = readFileSync(join(repositoryPath, 'docs', 'start/go.md'), 'utf8');
    const cwd = join(root, 'shop');
    mkdirSync(cwd);
    writeFileSync(join(cwd, 'go.mod'), 'module shop\n\ngo 1.22\n');
    writeFileSync(join(cwd, 'shop_test.go'), /```go\n(package .*?)```/s.exec(page)![1]!);
    const commands = /^go mod edit .*$/m.exec(page)![0].replace('../ottla/', '../');
    const offline = { GOPROXY: 'off', OTTLA_BINARY: join(binPath, 'ottla') };
    await runOrThrow('sh', ['-c', `${commands} && go mod tidy`], { cwd, env: { ...env, ...offline } });
    expect(await goTest('shop', offline)).toMatch(/^ok\s+shop\s+[\d.]+s$/m);
  });
});
