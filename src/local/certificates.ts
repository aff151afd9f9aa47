/** The certificate authority and the broker certificate of `--tls`. The brokers of a cluster share both. */
import type { X509Certificate } from 'node:crypto';
import { errorMessage } from '../base/error-text.ts';
import { isHostName, isWildcardAddress } from '../config/listeners.ts';
import { OWNER_ONLY, readTextIfPresent, WORLD_READABLE } from '../io/private-files.ts';
import { StartError } from '../node/public-errors.ts';
import { BROKER_KEY_STORE_FILE, CA_CERTIFICATE_FILE, CA_KEY_FILE } from '../quorum/directory-contents.ts';
import { type CertifiedKey, createAuthority, issueCertificate } from '../security/tls/certificate-authority.ts';

export interface Certificates {
  readonly authority: CertifiedKey;
  readonly broker: CertifiedKey;
  /** The files that are new or have changed, in the order in which to write them. */
  readonly unsaved: readonly { readonly name: string; readonly text: string; readonly mode: number }[];
  /** True if a new certificate authority replaces an earlier one, which clients may still trust. */
  readonly replacesAuthority: boolean;
}

export interface CertificatesOptions {
  /** The directory that may hold the certificates of an earlier start. */
  readonly directory: string | null;
  /** The hosts that the brokers listen on or advertise. */
  readonly hosts: readonly string[];
  readonly nowMs: number;
}

/** The lifetime of a broker certificate. Apple's platforms reject server certificates that last over 825 days. */
const BROKER_VALIDITY_DAYS = 820;
const RENEW_BEFORE_MS = 90 * 86_400_000;

/**
 * Loads the stored certificates, and issues new ones in place of those that are missing or unusable. It writes no
 * files.
 */
export async function prepareCertificates({ directory, hosts, nowMs }: CertificatesOptions): Promise<Certificates> {
  const read = (name: string): string | null => (directory === null ? null : readTextIfPresent(`${directory}/${name}`));
  const stored = storedAuthority(read, directory);
  const isKept = stored !== null && isCurrent(parse(stored.certificatePem), nowMs);
  const authority = isKept ? stored : await createAuthority({ commonName: 'Ottla development CA', nowMs });
  const names = certifiedNames(hosts);
  // PEM readers ignore any text before the first block, so the heading serves as a comment.
  const heading = `Hosts: ${names.join(' ')}\n`;
  const storedText = read(BROKER_KEY_STORE_FILE);
  const kept = storedText?.startsWith(heading) === true ? usableKeyStore(storedText, authority, nowMs) : null;
  const request = { subject: 'Ottla broker', hosts: names, nowMs, validityDays: BROKER_VALIDITY_DAYS };
  const broker = kept ?? (await issueCertificate(authority, request));
  const authorityFiles = [
    { name: CA_KEY_FILE, text: authority.keyPem, mode: OWNER_ONLY },
    { name: CA_CERTIFICATE_FILE, text: authority.certificatePem, mode: WORLD_READABLE },
  ];
  const brokerFile = {
    name: BROKER_KEY_STORE_FILE,
    text: heading + broker.keyPem + broker.certificatePem,
    mode: OWNER_ONLY,
  };
  return {
    authority,
    broker,
    unsaved: [...(isKept ? [] : authorityFiles), ...(kept === null ? [brokerFile] : [])],
    replacesAuthority: !isKept && storedText !== null,
  };
}

/**
 * Loads the stored certificate authority. A damaged one is not replaced automatically, because clients trust it and the
 * user may have a backup to restore.
 */
function storedAuthority(read: (name: string) => string | null, directory: string | null): CertifiedKey | null {
  const certificatePem = read(CA_CERTIFICATE_FILE);
  if (certificatePem === null) return null;
  const keyPem = read(CA_KEY_FILE);
  try {
    if (keyPem === null) throw new Error(`${CA_KEY_FILE} is missing`);
    const certificate = parse(certificatePem);
    if (certificate.publicKey.asymmetricKeyType !== 'ec') throw new Error('Ottla did not create it');
    if (!isPair(certificate, keyPem)) throw new Error(`it does not match ${CA_KEY_FILE}`);
    return { certificatePem, keyPem };
  } catch (cause) {
    throw new StartError(
      `Cannot use the certificate authority in ${directory}/${CA_CERTIFICATE_FILE} (${errorMessage(cause)}). ` +
        'Restore it, or delete that file to create a new authority, which clients must then trust.',
      { cause },
    );
  }
}

function usableKeyStore(text: string, authority: CertifiedKey, nowMs: number): CertifiedKey | null {
  const [keyPem, certificatePem] = text.match(/-----BEGIN [^-]+-----[^-]+-----END [^-]+-----\n/g) ?? [];
  if (keyPem === undefined || certificatePem === undefined) return null;
  try {
    const certificate = parse(certificatePem);
    const isSigned = certificate.verify(parse(authority.certificatePem).publicKey);
    return isSigned && isPair(certificate, keyPem) && isCurrent(certificate, nowMs) ? { keyPem, certificatePem } : null;
  } catch {
    // An unreadable broker certificate is simply reissued. Clients are not affected, because they trust the authority.
    return null;
  }
}

/**
 * Returns the names for the broker certificate. A broker on a wildcard address advertises whichever address a client
 * connected to, so its certificate must cover all addresses of the machine.
 */
export function certifiedNames(hosts: readonly string[]): string[] {
  const { hostname, networkInterfaces } = process.getBuiltinModule('node:os');
  const addresses = hosts.some(isWildcardAddress)
    ? Object.values(networkInterfaces()).flatMap((list = []) => list.map(({ address }) => address))
    : [];
  const machine = [hostname()].filter(isHostName);
  const names = ['localhost', '127.0.0.1', '::1', ...machine, ...hosts, ...addresses];
  return [...new Set(names.filter((name) => !isWildcardAddress(name)).map((name) => name.toLowerCase()))].sort();
}

function parse(certificatePem: string): X509Certificate {
  return new (process.getBuiltinModule('node:crypto').X509Certificate)(certificatePem);
}

function isPair(certificate: X509Certificate, keyPem: string): boolean {
  return certificate.checkPrivateKey(process.getBuiltinModule('node:crypto').createPrivateKey(keyPem));
}

function isCurrent({ validFrom, validTo }: X509Certificate, nowMs: number): boolean {
  return Date.parse(validFrom) <= nowMs && nowMs + RENEW_BEFORE_MS < Date.parse(validTo);
}
