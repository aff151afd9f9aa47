// The Go module and its example project, outside the checkout, with the `ottla` command of the release archive.

import { once } from 'node:events';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { delimiter, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { useOwnBuild } from '../../../.ci/own-build.ts';
import { manifest } from '../../../scripts/packaging/checkout.ts';
import { releaseGo } from '../../../scripts/release/go.ts';
import { builtPackages, environmentWithoutNode } from '../../support/packages.ts';
import { repositoryPath, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { expectSameReport } from '../../support/same-report.ts';
import { firstMissing, suiteTitle } from '../../support/toolchain.ts';
import { versionsOf } from '../released/history.ts';

const TIMEOUT_MS = 900_000;
const what = await firstMissing([{ what: 'go', command: 'go', args: ['version'] }]);
const title = suiteTitle('the Go module', what === null ? { kind: 'ready', tools: null } : { kind: 'missing', what });
const examples = await versionsOf('examples/go-franz');

describe.skipIf(what !== null)(title, { timeout: TIMEOUT_MS }, () => {
  let folder: ReturnType<typeof temporaryFolder>;
  let root: string;
  let archives: string;
  let archive: string;
  let binPath: string;
  let env: NodeJS.ProcessEnv;

  const goTest = (project: string, variables: NodeJS.ProcessEnv): Promise<string> =>
    runOrThrow('go', ['test', '-count=1', './...'], {
      cwd: join(root, project),
      env: { ...env, ...variables },
      timeoutMs: TIMEOUT_MS,
    });

  beforeAll(async () => {
    archives = join(await builtPackages('archives'), 'archives');
    const suffix = `-${process.platform}-${process.arch}.tar.gz`;
    archive = readdirSync(archives).find((name) => name.endsWith(suffix))!;
    folder = temporaryFolder('go');
    root = join(folder.path, 'my projects');
    mkdirSync(join(root, 'archive'), { recursive: true });
    await runOrThrow('tar', ['-xzf', join(archives, archive), '--strip-components=1', '-C', join(root, 'archive')]);
    binPath = join(root, 'archive', 'bin');
    cpSync(join(repositoryPath, 'packages/go'), join(root, 'packages/go'), { recursive: true });
    env = { ...environmentWithoutNode(), OTTLA_CACHE_DIR: join(root, 'cache') };
  }, TIMEOUT_MS);

  afterAll(() => folder?.remove());

  test('passes its own tests with the command in OTTLA_BINARY', async () => {
    const output = await goTest('packages/go', { OTTLA_BINARY: join(binPath, 'ottla') });
    expect(output).toMatch(/^ok\s+ottla\/ottlatest\s+[\d.]+s$/m);
  });

  test.each(examples)('runs the franz-go example of %s with the command on the PATH', async (version, source) => {
    const project = join('examples', version);
    cpSync(join(source, 'examples/go-franz'), join(root, project), { recursive: true });
    useOwnBuild(join(root, project));
    const PATH = `${binPath}${delimiter}${env['PATH']}`;
    expect(await goTest(project, { PATH })).toMatch(/^ok\s+billing\s+[\d.]+s$/m);
  });

  const page = readFileSync(join(repositoryPath, 'docs', 'start/go.md'), 'utf8');

  /** Creates a project with the page's first example, and returns its shell. */
  function newProject(name: string, module: string, variables: NodeJS.ProcessEnv) {
    const cwd = join(root, name);
    mkdirSync(cwd);
    writeFileSync(join(cwd, 'go.mod'), 'module shop\n\ngo 1.27\n');
    writeFileSync(
      join(cwd, 'shop_test.go'),
      /```go\n(package .*?)```/s.exec(page)![1]!.replace(/[^"]+(?=\/ottlatest")/, module),
    );
    const own = { ...env, OTTLA_CACHE_DIR: `${cwd} cache`, ...variables };
    return (command: string) => runOrThrow('sh', ['-c', command], { cwd, env: own, timeoutMs: TIMEOUT_MS });
  }

  test('prints the same report as the other frameworks', async () => {
    const shell = newProject('report', 'ottla', { OTTLA_BINARY: join(binPath, 'ottla') });
    const code = `package shop

import (
	"testing"

	. "ottla/ottlatest"
)

func TestFails(t *testing.T) {
	kafka := Start(t, Topic("orders", 1), Topic("payments", 1))
	kafka.Produce("orders", NewRecord{Value: "a"})
	kafka.Produce("orders.dlq", NewRecord{Value: "a"})
	kafka.SeekGroup("billing", SeekOptions{To: Earliest(), Topic: "orders"})
	kafka.Fault(FaultRule{API: "Produce", Topic: "payments", Error: "NOT_ENOUGH_REPLICAS"})
	t.Fail()
}`;
    writeFileSync(join(root, 'report', 'shop_test.go'), code);
    expectSameReport(await shell('go mod edit -require=ottla@v0.0.0 -replace=ottla=../packages/go && ! go test'));
  });

  test('installs and runs as docs/start/go.md says, without a download', async () => {
    const shell = newProject('shop', 'ottla', { GOPROXY: 'off' });
    await shell(`${/^go mod edit .*$/m.exec(page)![0].replace('../ottla/', '../')} && go mod tidy`);
    const install = /^go run ottla.*$/m.exec(page)![0];
    expect(await shell('! go test')).toContain(`Run "${install}"`);
    expect(await shell(`! ${install} 2>&1`)).toContain('is not in a clone');
    await shell(`${install} "${archives}"`);
    expect(await shell('go test')).toMatch(/^ok\s+shop/m);
  });

  test('is released for go get, and installs only the archive of its release', async () => {
    const out = join(root, 'release');
    await releaseGo({ repository: 'https://example.com/Owner/ottla.git', out, archives });
    const module = 'example.com/Owner/ottla/packages/go';
    const shell = newProject('released', module, {
      GOPROXY: pathToFileURL(join(out, 'proxy')).href,
      GONOPROXY: 'none',
      GOSUMDB: 'off',
      GOMODCACHE: join(root, 'modules'),
      GOFLAGS: '-modcacherw',
    });
    const [get, install] = page
      .replace(/(?<=^go (get|run) )\S+\/packages\/go/gm, module)
      .match(/^go \w+ example.*$/gm)!;
    await shell(`${get} && go mod vendor`);
    expect(await shell('! go test')).toContain(`Run "${install}"`);
    const downloads = `"https://example.com/Owner/ottla/releases/download/v${manifest.version}"`;
    expect(readFileSync(join(out, 'module/ottlatest/release.go'), 'utf8')).toContain(downloads);

    const server = createServer(({ url }, response) => {
      if (url === `/good/${archive}`) response.end(readFileSync(join(archives, archive)));
      else response.writeHead(url === `/other/${archive}` ? 200 : 404).end('another file');
    }).listen(0, '127.0.0.1');
    onTestFinished(() => void server.close());
    await once(server, 'listening');
    const from = `${install} http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    expect(await shell(`! ${from}/missing 2>&1`)).toContain('returned HTTP 404');
    expect(await shell(`! ${from}/other 2>&1`)).toContain('is damaged or from another build');
    const binary = /^Installed (.*)/m.exec(await shell(`${from}/good/`))![1]!;
    // A working installation needs no download, and a broken one is replaced.
    await shell(`${from}/missing`);
    rmSync(join(binary, '../../lib/node'), { recursive: true });
    await shell(`${from}/good`);
    expect(await shell('go test')).toMatch(/^ok\s+shop/m);
  });

  test.each(['https://example.com:8443/a/b', 'https://example.com', 'a/b'])('is not released as %s', (repository) =>
    expect(releaseGo({ repository, out: join(root, 'unused') })).rejects.toThrow('cannot name a Go module'),
  );
});
