// Unpacks packages of Debian 13 into a folder, also on Debian 12, without installing them.
import { existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runOrThrow, temporaryFolder } from '../../support/processes.ts';
import type { Toolchain } from '../../support/toolchain.ts';

const KEYRING = '/usr/share/keyrings/debian-archive-keyring.gpg';

export const debian: Toolchain<null> =
  process.arch === 'x64' && existsSync(KEYRING)
    ? { kind: 'ready', tools: null }
    : { kind: 'missing', what: 'Debian on x64' };

/** APT gets its own sources and state, so the system's are not changed. */
export async function unpackPackages(packages: readonly string[], root: string): Promise<void> {
  const sources = await runOrThrow('apt-get', ['indextargets', '--no-release-info', '--format', '$(REPO_URI)']);
  const mirror = sources.split('\n').find((uri) => /^\w+:\/\/[^/]+\/debian\/$/.test(uri));
  if (mirror === undefined)
    throw new Error("This test needs a Debian mirror with the path /debian among APT's sources.");
  const { path: cwd, remove } = temporaryFolder('apt');
  mkdirSync(join(cwd, 'lists/partial'), { recursive: true });
  writeFileSync(join(cwd, 'sources.list'), `deb [signed-by=${KEYRING}] ${mirror} trixie main`);
  writeFileSync(
    join(cwd, 'apt.conf'),
    `Dir { State "${cwd}"; State::status "/dev/null"; Cache "${cwd}"; };
Dir::Etc { SourceList "${cwd}/sources.list"; SourceParts "-"; };
Acquire::Retries "3";
#clear APT::Update;
`,
  );
  for (const args of [['update'], ['download', ...packages]]) {
    await runOrThrow('apt-get', ['-c', 'apt.conf', ...args], { cwd, timeoutMs: 600_000 });
  }
  for (const file of readdirSync(cwd).filter((name) => name.endsWith('.deb'))) {
    await runOrThrow('dpkg-deb', ['--extract', file, root], { cwd });
  }
  remove();
}
