// Builds one archive per platform, with Node.js, Ottla's folder, and the launcher from packages/archives/.
import { createHash } from 'node:crypto';
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { TOOLS } from '../../src/cli/kafka-tools/tools.ts';
import { writeTar, writeZip } from './archive-formats.ts';
import { manifest, root } from './checkout.ts';
import { runtimeWithCaches } from './code-caches.ts';
import { moveInto, readTree, type TreeFile, writeTree } from './file-tree.ts';
import { isWindows } from './node-runtime.ts';

function fillTemplate(name: string, platform: string): Buffer {
  const text = readFileSync(join(root, 'packages', 'archives', name), 'utf8')
    .replaceAll('@VERSION@', manifest.version)
    .replaceAll('@PLATFORM@', platform);
  return Buffer.from(isWindows(platform) ? text.replaceAll('\n', '\r\n') : text);
}

/** Each shell script is a copy of the launcher that adds its command, so that it also works through a link of any name. */
function kafkaScripts(platform: string): TreeFile[] {
  return Object.keys(TOOLS).flatMap((name): TreeFile[] => {
    if (isWindows(platform)) return [{ path: `${name}.bat`, content: fillTemplate('kafka-command.bat', platform) }];
    const content = Buffer.from(
      fillTemplate('ottla', platform)
        .toString()
        .replace(/(?="\$@"\n$)/, `${name} `),
    );
    return [name, `${name}.sh`].map((path) => ({ path, content, isExecutable: true }));
  });
}

function archiveOf(platform: string, ottla: readonly TreeFile[], nodeFolder: string): TreeFile {
  const launcher = isWindows(platform) ? 'ottla.cmd' : 'ottla';
  const node = readTree(nodeFolder).map((file) => ({ ...file, isExecutable: file.path === 'node' }));
  const name = `ottla-${manifest.version}-${platform}`;
  const files = moveInto(name, [
    { path: 'README.txt', content: fillTemplate('README.txt', platform) },
    { path: 'LICENSE', content: readFileSync(join(root, 'LICENSE')) },
    { path: `bin/${launcher}`, content: fillTemplate(launcher, platform), isExecutable: true },
    ...moveInto('kafka-bin', kafkaScripts(platform)),
    ...moveInto('lib/node', node),
    ...moveInto('lib/ottla', ottla),
  ]);
  return isWindows(platform)
    ? { path: `${name}.zip`, content: writeZip(files) }
    : { path: `${name}.tar.gz`, content: gzipSync(writeTar(files)) };
}

/** Replaces `out` with the archives and their SHA256SUMS. `nodeRuntimes` maps each platform to its Node.js folder. */
export function buildArchives(folders: { runtime: string; nodeRuntimes: Record<string, string>; out: string }): void {
  const archives = Object.entries(folders.nodeRuntimes).map(([platform, node]) =>
    archiveOf(platform, runtimeWithCaches(folders.runtime, { [platform]: node }), node),
  );
  const sums = archives.map(({ path, content }) => `${createHash('sha256').update(content).digest('hex')}  ${path}\n`);
  rmSync(folders.out, { recursive: true, force: true });
  writeTree(folders.out, [...archives, { path: 'SHA256SUMS', content: Buffer.from(sums.join('')) }]);
}
