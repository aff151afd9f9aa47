// Builds the Go module under the repository's address. packages/go keeps the path `ottla`, which projects with a
// `replace` directive import, so the released module is a rewritten copy.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { writeZip } from '../packaging/archive-formats.ts';
import { manifest, root } from '../packaging/checkout.ts';
import { moveInto, readTree, type TreeFile, writeTree } from '../packaging/file-tree.ts';

const version = `v${manifest.version}`;

const textFile = (path: string, text: string): TreeFile => ({ path, content: Buffer.from(text) });

/** Returns the host and the path, without a scheme. */
function locationOf(repository: string): string {
  const location = /^https:\/\/([a-z\d-]+(?:\.[a-z\d-]+)+(?:\/[\w.~-]+?)+?)(?:\.git)?\/?$/.exec(repository)?.[1];
  if (location !== undefined) return location;
  throw new Error(
    `"${repository}" cannot name a Go module. Pass --repository https://HOST/OWNER/NAME, without a port.`,
  );
}

/** From version 2, Go requires the major version in the path. */
export function goModulePath(release: { repository: string; version: string }): string {
  const major = Number.parseInt(release.version, 10);
  return `${locationOf(release.repository)}/packages/go${major >= 2 ? `/v${major}` : ''}`;
}

const downloadsOf = (location: string): string => `https://${location}/releases/download/${version}`;

function moduleFiles(module: string, location: string, archiveSums: string): TreeFile[] {
  // With a version, the command also runs in a project that vendors its modules.
  const release = `package ottlatest

const (
	releaseName    = "${version}"
	installCommand = "go run ${module}/cmd/install@${version}"
	downloadsURL   = "${downloadsOf(location)}"
	archiveSums    = ${JSON.stringify(archiveSums)}
)
`;
  return readTree(join(root, 'packages', 'go'))
    .filter(({ path }) => /^(LICENSE|go\.mod)$|(?<!_test)\.go$/.test(path))
    .map(({ path, content }) => {
      const text = content.toString().replace(/(?<=^module )ottla$|(?<=^\t")ottla(?=\/)/gm, module);
      return textFile(path, path === 'ottlatest/release.go' ? release : text);
    });
}

function proxyFiles(module: string, files: readonly TreeFile[]): TreeFile[] {
  const escaped = (path: string): string => path.replace(/[A-Z]/g, (letter) => `!${letter.toLowerCase()}`);
  return moveInto(`${module}/@v`, [
    textFile('list', `${version}\n`),
    textFile(`${version}.info`, JSON.stringify({ Version: version })),
    { path: `${version}.mod`, content: files.find(({ path }) => path === 'go.mod')!.content },
    { path: `${version}.zip`, content: writeZip(moveInto(`${module}@${version}`, files)) },
  ]).map((file) => ({ ...file, path: escaped(file.path) }));
}

/** Go itself applies the rules for paths, versions and zip files. The builder's module cache is not touched. */
function checkWithGo(module: string, proxy: string): void {
  const cwd = mkdtempSync(join(tmpdir(), 'ottla-go-'));
  const env = {
    ...process.env,
    GOPROXY: pathToFileURL(proxy).href,
    GONOPROXY: 'none',
    GOSUMDB: 'off',
    GOWORK: 'off',
    GOFLAGS: '-modcacherw',
    GOMODCACHE: join(cwd, '_modules'),
  };
  try {
    writeFileSync(join(cwd, 'go.mod'), 'module check\n');
    for (const command of [`get ${module}@${version}`, `build ${module}/...`]) {
      const { status, error, stderr } = spawnSync('go', command.split(' '), { cwd, env, encoding: 'utf8' });
      if (error !== undefined) throw new Error(`Cannot run go (${error.message}). Install Go 1.27 or later.`);
      if (status !== 0) throw new Error(`"go ${command}" failed:\n${stderr}`);
    }
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

/**
 * Replaces `out` with `module/`, which the tag packages/go/vX.Y.Z must have as packages/go, and `proxy/`, a GOPROXY.
 * The module pins the sums of the archives, so they must have been built, by default in `archives/` beside `out`.
 * Returns the lines for the report.
 */
export async function releaseGo(options: { repository: string; out: string; archives?: string }): Promise<string[]> {
  const { repository, out, archives = join(out, '..', 'archives') } = options;
  const location = locationOf(repository);
  const module = goModulePath({ repository, version: manifest.version });
  const files = moduleFiles(module, location, readFileSync(join(archives, 'SHA256SUMS'), 'utf8'));
  rmSync(out, { recursive: true, force: true });
  writeTree(out, [...moveInto('module', files), ...moveInto('proxy', proxyFiles(module, files))]);
  checkWithGo(module, join(out, 'proxy'));
  return [
    `Passed: go get and go build of ${module}@${version}, from proxy/.`,
    `Not checked: that ${downloadsOf(location)}/ serves archives/, which the install command downloads.`,
  ];
}
