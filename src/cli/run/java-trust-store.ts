/** Finds a JVM's trust store, and copies it with one more certificate. */
import { spawnSync } from 'node:child_process';
import { createHash, X509Certificate } from 'node:crypto';
import { existsSync, realpathSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { readLimited } from '../../io/limited-read.ts';
import { MAX_STORE_BYTES } from '../../security/tls/key-material.ts';
import { JKS_MAGIC, readJks } from '../../security/tls/stores/jks.ts';
import { readPkcs12 } from '../../security/tls/stores/pkcs12.ts';

const STORES = ['lib', 'jre/lib'].flatMap((lib) => [`${lib}/security/jssecacerts`, `${lib}/security/cacerts`]);
const JKS_VERSION = 2;
const TRUSTED_ENTRY = 2;
const CREATION_TIME_BYTES = 8;

/** Returns the store of the JVM in JAVA_HOME or on the PATH, or undefined if there is none. */
export function defaultTrustStore(env: NodeJS.ProcessEnv): string | undefined {
  const storeOf = (home: string | undefined): string | undefined =>
    home ? STORES.map((store) => join(home, store)).find(existsSync) : undefined;
  const java = (env['PATH'] ?? env['Path'] ?? '')
    .split(delimiter)
    .map((directory) => join(directory, process.platform === 'win32' ? 'java.exe' : 'java'))
    .find(existsSync);
  const found = storeOf(env['JAVA_HOME']) ?? storeOf(java && join(realpathSync(java), '../..'));
  if (found !== undefined || java === undefined) return found;
  // On macOS and with version managers, `java` is a shim outside the JVM's directory.
  const { stderr } = spawnSync(java, ['-XshowSettings:properties', '-version'], { env, timeout: 10_000 });
  return storeOf(/java\.home = (.+)/.exec(String(stderr))?.[1]);
}

/** The result has the same password, and is in JKS format, which Java also accepts where PKCS12 is configured. */
export async function extendedTrustStore(path: string, password: string | null, caPem: string): Promise<Buffer> {
  const file = readLimited(path, MAX_STORE_BYTES);
  const { keys, trusted } =
    file.readUInt32BE() === JKS_MAGIC ? readJks(file, password) : await readPkcs12(file, password);
  const all = [...trusted, ...keys.flatMap(({ chain }) => chain.slice(0, 1)), new X509Certificate(caPem)];
  const entries = all.flatMap(({ raw }, index) => [
    uint32(TRUSTED_ENTRY),
    shortText(`ca-${index}`),
    Buffer.alloc(CREATION_TIME_BYTES),
    shortText('X.509'),
    uint32(raw.length),
    raw,
  ]);
  const body = Buffer.concat([uint32(JKS_MAGIC), uint32(JKS_VERSION), uint32(all.length), ...entries]);
  const key = Buffer.from(password ?? 'changeit', 'utf16le').swap16();
  // The format prescribes this phrase.
  return Buffer.concat([body, createHash('sha1').update(key).update('Mighty Aphrodite').update(body).digest()]);
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

function shortText(ascii: string): Buffer {
  return Buffer.concat([Buffer.of(0, ascii.length), Buffer.from(ascii)]);
}
