/**
 * Writes and removes the files of Kerberos clients. A file is recognised as Ottla's by its name and its content, and
 * is replaced atomically, because running clients read it again whenever they log in.
 */

import { join } from 'node:path';
import type { SecurityFlags } from '../../config/sources/security-flags.ts';
import { NodeFileSystem } from '../../io/node-file-system.ts';
import { isPresent, OWNER_ONLY, readIfPresent, replaceFileWithMode, WORLD_READABLE } from '../../io/private-files.ts';
import { removeFile } from '../../io/remove-file.ts';
import {
  CA_CERTIFICATE_FILE,
  CLI_PROPERTIES_FILE,
  CLIENT_PROPERTIES_FILES,
  KEYTAB_FILE,
  KRB5_CONF_FILES,
  LIBRDKAFKA_FILES,
  TICKET_CACHE_FILE,
} from '../../quorum/directory-contents.ts';
import type { KerberosFiles } from '../../toolkit/public/kerberos.ts';
import { clientProperties, HEADING, withStoredAddress } from '../client-properties.ts';
import { javaProperties, krb5Conf, librdkafkaProperties } from './client-texts.ts';
import { REALM, type RunningKdc, SERVICE_NAME } from './running-kdc.ts';

export interface ClientFiles {
  readonly kerberos: KerberosFiles;
  /** The first user's SCRAM login, for Ottla's own commands. */
  readonly propertiesFile: string;
}

/** The position of the first entry's realm in a keytab. The principal's name follows it, after a two-byte length. */
const KEYTAB_REALM_POSITION = 10;

export function writeClientFiles(directory: string, running: RunningKdc, flags: SecurityFlags): ClientFiles {
  if (/\p{Cc}|%\{/u.test(directory)) {
    throw new Error('krb5.conf cannot name a path that contains a control character or "%{". Use another directory.');
  }

  // Some file systems ignore case, but alice and Alice are different users.
  const taken = new Set<string>();
  const pathFor = (names: readonly string[]): string => {
    const name = names.find(
      (each) => !taken.has(each.toLowerCase()) && (!isPresent(join(directory, each)) || isGenerated(directory, each)),
    );
    if (name === undefined) throw new Error(`Ottla needs the name ${names.at(-1)}. Rename or move your file.`);
    taken.add(name.toLowerCase());
    return join(directory, name);
  };

  const kerberos: KerberosFiles = {
    realm: REALM,
    serviceName: SERVICE_NAME,
    kdcAddress: running.address,
    krb5ConfFile: pathFor(KRB5_CONF_FILES),
    propertiesFile: pathFor(CLIENT_PROPERTIES_FILES),
    librdkafkaFile: pathFor(LIBRDKAFKA_FILES),
    users: (flags.sasl?.users ?? []).map(({ username }, index) => ({
      username,
      principal: `${username}@${REALM}`,
      keytabFile: pathFor([`ottla-${username}.keytab`, `ottla-${username}~${index + 1}.keytab`]),
    })),
  };
  const propertiesFile = pathFor([CLI_PROPERTIES_FILE]);

  const contents = new Map<string, string | Buffer>([
    ...kerberos.users.map(({ username, keytabFile }) => [keytabFile, running.kdc.userKeytab(username)] as const),
    [kerberos.krb5ConfFile, krb5Conf(kerberos, join(directory, TICKET_CACHE_FILE))],
    [kerberos.propertiesFile, javaProperties(kerberos, flags)],
    [kerberos.librdkafkaFile, librdkafkaProperties(kerberos, flags, join(directory, CA_CERTIFICATE_FILE))],
    [propertiesFile, clientProperties(flags)],
  ]);

  removeClientFiles(directory, new Set(contents.keys()));
  for (const [path, content] of contents) {
    const complete = typeof content === 'string' ? withStoredAddress(path, content) : content;
    replaceFileWithMode(path, complete, path === kerberos.krb5ConfFile ? WORLD_READABLE : OWNER_ONLY);
  }
  return { kerberos, propertiesFile };
}

export function removeClientFiles(directory: string, keptPaths: ReadonlySet<string> = new Set()): void {
  const texts: string[] = [...KRB5_CONF_FILES, ...CLIENT_PROPERTIES_FILES, ...LIBRDKAFKA_FILES, CLI_PROPERTIES_FILE];
  const names = new NodeFileSystem().list(directory);
  for (const name of names.filter((each) => texts.includes(each) || KEYTAB_FILE.test(each))) {
    const path = join(directory, name);
    if (!keptPaths.has(path) && isGenerated(directory, name)) removeFile(path);
  }
}

function isGenerated(directory: string, name: string): boolean {
  try {
    const content = readIfPresent(join(directory, name))?.toString('latin1') ?? '';
    const username = KEYTAB_FILE.exec(name)?.[1];
    if (username === undefined) return content.startsWith(HEADING);
    return content.startsWith(REALM + String.fromCharCode(0, username.length) + username, KEYTAB_REALM_POSITION);
  } catch {
    // A file that this user cannot read belongs to someone else.
    return false;
  }
}
