/** The entry to `--kerberos` and `kerberos: true`: a test KDC, and the files with which clients log in. */
import { join } from 'node:path';
import { systemRandom } from '../../base/system.ts';
import type { Login } from '../../config/sources/login-module-text.ts';
import type { KerberosFlag, SecurityFlags } from '../../config/sources/security-flags.ts';
import { removeFile } from '../../io/remove-file.ts';
import { KDC_STATE_FILE, TICKET_CACHE_FILE } from '../../quorum/directory-contents.ts';
import type { KdcControl } from '../../toolkit/control-api/kdc/kdc-control.ts';
import { type ClientFiles, removeClientFiles, writeClientFiles } from './client-files.ts';
import { readKdcState, SECRET_BYTES, writeKdcState } from './kdc-state.ts';
import { RunningKdc, SERVICE_NAME } from './running-kdc.ts';

export interface LocalKerberosOptions {
  /** The directory that may hold the secret of an earlier start. With null, the secret stays in memory. */
  readonly directory: string | null;
  readonly users: readonly Login[];
  /** Each host gets a service principal. */
  readonly hosts: readonly string[];
}

export interface LocalKerberos {
  readonly flag: KerberosFlag;
  readonly kdc: KdcControl;
  /** The port of the previous start if it was not free, and otherwise null. */
  readonly lostPort: number | null;
  /** Writes the files into a directory that is locked or private. Its path must be absolute. */
  save(directory: string, flags: SecurityFlags): ClientFiles;
  close(): Promise<void>;
}

/** Resolves when the KDC listens. It writes no files. */
export async function startLocalKerberos({ directory, users, hosts }: LocalKerberosOptions): Promise<LocalKerberos> {
  const stored = directory === null ? null : readKdcState(directory);
  const secret = stored?.secret ?? systemRandom.bytes(SECRET_BYTES);
  const previousPort = stored?.port ?? null;
  const running = await RunningKdc.start({ secret, users, hosts, previousPort });
  const usernames = users.map(({ username }) => username);
  return {
    flag: { serviceName: SERVICE_NAME, keytabBase64: running.kdc.serviceKeytab().toString('base64') },
    kdc: running,
    lostPort: previousPort === running.port ? null : previousPort,
    save(target, flags) {
      const saveState = (hasChangedSettings: boolean): void => {
        if (directory !== null) writeKdcState(target, { secret, port: running.port, usernames, hasChangedSettings });
      };
      // MIT's library prefers cached tickets to the keytab, even those of a former user or a former secret. The cache
      // also stores the offset of the KDC's clock.
      const cacheFile = join(target, TICKET_CACHE_FILE);
      if (stored?.usernames.join() !== usernames.join() || stored.hasChangedSettings) removeFile(cacheFile);
      // The state comes first, because its presence tells a later start that there are files to remove.
      saveState(false);
      running.onTicketsOutdated = (hasChangedSettings) => {
        removeFile(cacheFile);
        saveState(hasChangedSettings);
      };
      return writeClientFiles(target, running, flags);
    },
    close: () => running.close(),
  };
}

/** Removes what an earlier start with Kerberos wrote, because it holds keys and a password. */
export function removeLocalKerberos(directory: string): void {
  try {
    removeClientFiles(directory);
    removeFile(join(directory, TICKET_CACHE_FILE));
    if (readKdcState(directory) !== null) removeFile(join(directory, KDC_STATE_FILE));
  } catch {
    // A file that cannot be read, parsed or deleted may be someone else's, and this start does not need it.
  }
}
