/**
 * Writes the `client.properties` file that Kafka's tools and Java clients need to connect to a broker that was started
 * with `--tls` or `--user`.
 */
import { join } from 'node:path';
import { loginModuleText } from '../config/sources/login-module-text.ts';
import { protocolOf, type SecurityFlags } from '../config/sources/security-flags.ts';
import { isPresent, OWNER_ONLY, readTextIfPresent, replaceFileWithMode } from '../io/private-files.ts';
import { removeFile } from '../io/remove-file.ts';
import { CLIENT_PROPERTIES_FILES } from '../quorum/directory-contents.ts';

export const CLIENT_MECHANISM = 'SCRAM-SHA-256';
/** The first line of a generated file. It distinguishes that file from a `client.properties` that the user wrote. */
export const HEADING = '# Written by Ottla at every start. Copy this file before you change it.\n';

/** The certificate is inline, so that the file still works after it is copied into a container. */
export function clientProperties(flags: SecurityFlags, login = scramLogin(flags)): string {
  const settings = new Map<string, string>([['security.protocol', protocolOf(flags)], ...Object.entries(login)]);
  if (flags.tls !== null) {
    settings.set('ssl.truststore.type', 'PEM');
    settings.set('ssl.truststore.certificates', flags.tls.caPem.trim());
  }
  return HEADING + [...settings].map(([name, value]) => `${name}=${escaped(value)}\n`).join('');
}

function scramLogin({ sasl }: SecurityFlags): Record<string, string> {
  if (sasl === null) return {};
  return {
    'sasl.mechanism': CLIENT_MECHANISM,
    'sasl.jaas.config': loginModuleText(CLIENT_MECHANISM, { own: sasl.users[0] }),
  };
}

/** Java reads a properties file as Latin-1, so everything but printable ASCII is escaped. */
function escaped(value: string): string {
  return value
    .replaceAll('\\', '\\\\')
    .replace(/[^ -~\n]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`)
    .replaceAll('\n', '\\n\\\n  ');
}

/**
 * Writes the file and returns its path. If the directory already has a `client.properties` that the user wrote, the
 * second name in CLIENT_PROPERTIES_FILES is used instead.
 */
export function writeClientProperties(directory: string, flags: SecurityFlags): string {
  const [usual, second] = CLIENT_PROPERTIES_FILES;
  removeClientProperties(directory);
  const path = join(directory, isPresent(join(directory, usual)) ? second : usual);
  replaceFileWithMode(path, clientProperties(flags), OWNER_ONLY);
  return path;
}

/** Removes the file that an earlier start wrote, because it contains outdated settings and a password. */
export function removeClientProperties(directory: string): void {
  for (const path of CLIENT_PROPERTIES_FILES.map((name) => join(directory, name))) {
    try {
      if (readTextIfPresent(path)?.startsWith(HEADING) === true) removeFile(path);
    } catch {
      // A file that this user cannot read or delete belongs to someone else, so it is left alone.
    }
  }
}
