// MIT Kerberos: its tools, and a KDC that runs on loopback from a temporary folder. Neither reads the machine's configuration or uses DNS.

import { existsSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { cachePath, freePort, runOrThrow, startProcess, temporaryFolder } from '../../support/processes.ts';
import { firstMissing, type Toolchain } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';

/** scripts/ci-install.ts unpacks the programs here. */
const UNPACKED = join(cachePath, 'debian', 'usr');

export const MIT_REALM = 'EXAMPLE.TEST';
export const AES_TYPES = [
  'aes256-cts-hmac-sha1-96',
  'aes128-cts-hmac-sha1-96',
  'aes256-cts-hmac-sha384-192',
  'aes128-cts-hmac-sha256-128',
];

export async function prepareMit(): Promise<Toolchain<null>> {
  const what = await firstMissing([
    { what: 'mit-kerberos', command: join(UNPACKED, 'bin', 'ktutil'), args: [] },
    { what: 'heimdal', command: join(UNPACKED, 'bin', 'kgetcred'), args: ['--version'] },
    { what: 'sasl-gssapi', command: 'sh', args: ['-c', 'ls /usr/lib/*/sasl2/libgssapiv2.so'] },
  ]);
  return what === null ? { kind: 'ready', tools: null } : { kind: 'missing', what };
}

/** Returns an environment with MIT's programs on the PATH, and a new, empty credential cache. */
export function mitEnvironment(krb5ConfFile: string): NodeJS.ProcessEnv {
  return {
    ...process.env,
    PATH: `${UNPACKED}/bin:${UNPACKED}/sbin:${process.env['PATH']}`,
    LC_ALL: 'C',
    KRB5_CONFIG: krb5ConfFile,
    KRB5_KDC_PROFILE: join(dirname(krb5ConfFile), 'kdc.conf'),
    KRB5CCNAME: `FILE:${join(temporaryFolder('tickets').path, 'cache')}`,
  };
}

const krb5Conf = (address: string) => `[libdefaults]
  default_realm = ${MIT_REALM}
  dns_lookup_kdc = false
  dns_lookup_realm = false
  dns_canonicalize_hostname = false
  qualify_shortname = ""
  rdns = false
  udp_preference_limit = 1
  default_tkt_enctypes = ${AES_TYPES.join(' ')}
  default_tgs_enctypes = ${AES_TYPES.join(' ')}
[realms]
  ${MIT_REALM} = {
    kdc = ${address}
  }
`;

function kdcConf(address: string, path: string): string {
  const plugins = readdirSync(join(UNPACKED, 'lib')).map((name) => join(UNPACKED, 'lib', name, 'krb5/plugins/kdb'));
  return `[kdcdefaults]
  kdc_listen = ${address}
  kdc_tcp_listen = ${address}
[dbmodules]
  db_module_dir = ${plugins.find((folder) => existsSync(folder))}
[realms]
  ${MIT_REALM} = {
    database_name = ${path}/principal
    key_stash_file = ${path}/stash
    max_life = 2h
    supported_enctypes = ${AES_TYPES.map((type) => `${type}:normal`).join(' ')}
  }
[logging]
  default = STDERR
`;
}

export type MitKdc = Awaited<ReturnType<typeof startMitKdc>>;

export async function startMitKdc() {
  const folder = temporaryFolder('mit-kdc');
  const address = `127.0.0.1:${await freePort()}`;
  const krb5ConfFile = join(folder.path, 'krb5.conf');
  writeFileSync(krb5ConfFile, krb5Conf(address));
  writeFileSync(join(folder.path, 'kdc.conf'), kdcConf(address, folder.path));
  const env = mitEnvironment(krb5ConfFile);
  await runOrThrow('kdb5_util', ['create', '-s', '-P', 'master-secret'], { env });
  const kdc = startProcess('krb5kdc', ['-n'], { env });
  await until(() => kdc.output().includes('commencing operation') || kdc.child.exitCode !== null);
  if (kdc.child.exitCode !== null) throw new Error(`krb5kdc did not start:\n${kdc.output()}`);
  const admin = (...args: string[]) => runOrThrow('kadmin.local', args, { env });
  return {
    krb5ConfFile,
    admin,
    /** Creates principals with random keys, and returns the path of a keytab that holds them all. */
    async addPrincipals(keytabName: string, names: readonly string[]): Promise<string> {
      const keytabFile = join(folder.path, `${keytabName}.keytab`);
      for (const name of names) await admin('addprinc', '-randkey', name);
      await admin('ktadd', '-k', keytabFile, ...names);
      return keytabFile;
    },
    async remove(): Promise<void> {
      await kdc.stop('SIGKILL');
      folder.remove();
    },
  };
}
