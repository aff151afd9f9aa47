// Detached OpenPGP signatures, which GnuPG creates and verifies with the user's keyring.
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

interface Result {
  readonly status: number | null;
  readonly stdout: Buffer;
  readonly stderr: Buffer;
}

/** `content` becomes a file, which is the last argument, so that the standard input is free for `input`. */
function gpg(args: readonly string[], content: Buffer, input: string): Result {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-gpg-'));
  try {
    writeFileSync(join(folder, 'content'), content);
    const result = spawnSync('gpg', ['--batch', ...args, join(folder, 'content')], { input });
    if (result.status === null)
      throw new Error(`Cannot run gpg (${result.error?.message ?? result.signal}). Install GnuPG 2.1 or later.`);
    return result;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export function sign(content: Buffer, key: string): Buffer {
  const passphrase = process.env.MAVEN_GPG_PASSPHRASE ?? '';
  const unlock = passphrase === '' ? [] : ['--pinentry-mode', 'loopback', '--passphrase-fd', '0'];
  const args = [...unlock, '--local-user', key, '--armor', '--output', '-', '--detach-sign'];
  const { status, stdout, stderr } = gpg(args, content, passphrase);
  if (status === 0) return stdout;
  throw new Error(
    `Cannot sign with the key "${key}". Choose one from \`gpg --list-secret-keys\`, and put its passphrase in MAVEN_GPG_PASSPHRASE.\n${stderr}`,
  );
}

/** The exit code alone would also accept an expired or revoked key. */
export function isSignatureOf(content: Buffer, signature: string): boolean {
  const { status, stdout } = gpg(['--no-auto-key-retrieve', '--status-fd', '1', '--verify', '-'], content, signature);
  return status === 0 && /^\[GNUPG:\] GOODSIG /m.test(stdout.toString());
}
