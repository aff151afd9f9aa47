/**
 * A small certificate authority for development and tests. It uses EC P-256 keys, which take about a millisecond to
 * generate. The certificates carry all the extensions that RFC 5280 requires, because Python's TLS client rejects
 * certificates without them by default.
 */
import type { KeyObject } from 'node:crypto';
import { encodeCommonName, encodeHosts, encodeSubject } from './certificate-names.ts';
import { childrenOf, encode, encodeInteger, encodeOid, encodeSequence, encodeTime, readElement, Tag } from './der.ts';

export interface CertifiedKey {
  readonly certificatePem: string;
  /** The private key in unencrypted PKCS8. */
  readonly keyPem: string;
}

interface Validity {
  readonly nowMs: number;
  /** The number of days from `nowMs` until the certificate expires. The default is ten years. */
  readonly validityDays?: number;
}

export interface AuthorityRequest extends Validity {
  readonly commonName: string;
}

export interface CertificateRequest extends Validity {
  /** A distinguished name in the form that principals use (`CN=alice,O=Example`). Text without `=` is a common name. */
  readonly subject: string;
  /** DNS names and IP addresses. A client's certificate needs none. */
  readonly hosts: readonly string[];
}

const DAY_MS = 86_400_000;
const DEFAULT_VALIDITY_DAYS = 3650;
/**
 * How long before its creation a certificate becomes valid. The margin is needed because the clock of a VM that runs
 * containers may lag behind the host's clock.
 */
const BACKDATE_MS = DAY_MS;

const Oid = {
  ECDSA_WITH_SHA256: '1.2.840.10045.4.3.2',
  SUBJECT_KEY_IDENTIFIER: '2.5.29.14',
  KEY_USAGE: '2.5.29.15',
  SUBJECT_ALT_NAME: '2.5.29.17',
  BASIC_CONSTRAINTS: '2.5.29.19',
  AUTHORITY_KEY_IDENTIFIER: '2.5.29.35',
  EXTENDED_KEY_USAGE: '2.5.29.37',
  SERVER_AUTH: '1.3.6.1.5.5.7.3.1',
  CLIENT_AUTH: '1.3.6.1.5.5.7.3.2',
} as const;

// These are the bit strings of the key usage extension. The first byte of each is the number of unused bits.
const USAGE_SIGN_CERTIFICATES_AND_CRLS = [1, 0b0000_0110];
const USAGE_DIGITAL_SIGNATURE = [7, 0b1000_0000];

/** A subject or an issuer. */
interface Party {
  readonly name: Buffer;
  readonly privateKey: KeyObject;
  readonly publicKey: KeyObject;
}

/** Creates a self-signed root certificate. */
export async function createAuthority(request: AuthorityRequest): Promise<CertifiedKey> {
  const root = await newParty(encodeCommonName(request.commonName));
  return certify({ subject: root, issuer: root }, request, [
    criticalExtension(Oid.BASIC_CONSTRAINTS, encodeSequence(encodeTrue())),
    criticalExtension(Oid.KEY_USAGE, encode(Tag.BIT_STRING, Buffer.from(USAGE_SIGN_CERTIFICATES_AND_CRLS))),
  ]);
}

/**
 * Issues a certificate for both server and client authentication, since a broker is a client of its peers. `authority`
 * comes from createAuthority. Rejects with RangeError if the subject or a host is invalid.
 */
export async function issueCertificate(authority: CertifiedKey, request: CertificateRequest): Promise<CertifiedKey> {
  const { createPrivateKey, X509Certificate } = process.getBuiltinModule('node:crypto');
  const root = new X509Certificate(authority.certificatePem);
  const [_version, _serial, _algorithm, _issuer, _validity, name] = childrenOf(childrenOf(readElement(root.raw))[0]);
  const issuer = { name: name!.bytes, privateKey: createPrivateKey(authority.keyPem), publicKey: root.publicKey };
  if (!root.checkPrivateKey(issuer.privateKey)) {
    throw new RangeError("The certificate authority's key does not match its certificate.");
  }
  const subject = await newParty(encodeSubject(request.subject));
  return certify({ subject, issuer }, request, [
    criticalExtension(Oid.BASIC_CONSTRAINTS, encodeSequence()),
    criticalExtension(Oid.KEY_USAGE, encode(Tag.BIT_STRING, Buffer.from(USAGE_DIGITAL_SIGNATURE))),
    extension(Oid.EXTENDED_KEY_USAGE, encodeSequence(encodeOid(Oid.SERVER_AUTH), encodeOid(Oid.CLIENT_AUTH))),
    ...(request.hosts.length === 0 ? [] : [extension(Oid.SUBJECT_ALT_NAME, encodeHosts(request.hosts))]),
  ]);
}

function newParty(name: Buffer): Promise<Party> {
  const { generateKeyPair } = process.getBuiltinModule('node:crypto');
  return new Promise((resolve, reject) => {
    generateKeyPair('ec', { namedCurve: 'P-256' }, (error, publicKey, privateKey) => {
      if (error === null) resolve({ name, publicKey, privateKey });
      else reject(error);
    });
  });
}

function certify(
  { subject, issuer }: { readonly subject: Party; readonly issuer: Party },
  { nowMs, validityDays = DEFAULT_VALIDITY_DAYS }: Validity,
  extensions: readonly Buffer[],
): CertifiedKey {
  const { sign, X509Certificate } = process.getBuiltinModule('node:crypto');
  const keyId = keyIdentifier(subject);
  const algorithm = encodeSequence(encodeOid(Oid.ECDSA_WITH_SHA256));
  const body = encodeSequence(
    encode(Tag.CONTEXT_CONSTRUCTED, encodeInteger(2)),
    // Every certificate has a new key, so the key's hash is a unique and unpredictable serial number.
    encodeInteger(BigInt(`0x${keyId.toString('hex', 0, 16)}`)),
    algorithm,
    issuer.name,
    encodeSequence(encodeTime(nowMs - BACKDATE_MS), encodeTime(nowMs + validityDays * DAY_MS)),
    subject.name,
    subject.publicKey.export({ type: 'spki', format: 'der' }),
    encode(
      Tag.CONTEXT_CONSTRUCTED + 3,
      encodeSequence(
        ...extensions,
        extension(Oid.SUBJECT_KEY_IDENTIFIER, encode(Tag.OCTET_STRING, keyId)),
        extension(Oid.AUTHORITY_KEY_IDENTIFIER, encodeSequence(encode(Tag.CONTEXT, keyIdentifier(issuer)))),
      ),
    ),
  );
  const signature = encode(Tag.BIT_STRING, Buffer.of(0), sign('sha256', body, issuer.privateKey));
  return {
    certificatePem: new X509Certificate(encodeSequence(body, algorithm, signature)).toString(),
    keyPem: subject.privateKey.export({ type: 'pkcs8', format: 'pem' }).toString(),
  };
}

/** The SHA-1 hash of the public key's bits (RFC 5280, section 4.2.1.2). */
function keyIdentifier({ publicKey }: Party): Buffer {
  const { createHash } = process.getBuiltinModule('node:crypto');
  const [, bits] = childrenOf(readElement(publicKey.export({ type: 'spki', format: 'der' })));
  return createHash('sha1').update(bits!.content.subarray(1)).digest();
}

function extension(oid: string, value: Buffer): Buffer {
  return encodeSequence(encodeOid(oid), encode(Tag.OCTET_STRING, value));
}

function criticalExtension(oid: string, value: Buffer): Buffer {
  return encodeSequence(encodeOid(oid), encodeTrue(), encode(Tag.OCTET_STRING, value));
}

function encodeTrue(): Buffer {
  return encode(Tag.BOOLEAN, Buffer.of(0xff));
}
