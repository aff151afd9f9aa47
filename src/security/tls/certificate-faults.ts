/**
 * Explains why OpenSSL refused a certificate chain. OpenSSL reports only its last error, and Node does not say which
 * certificate that error is about, so these functions look for it. They decide nothing: OpenSSL's verdict stands.
 */
import type { X509Certificate } from 'node:crypto';
import { printable } from '../../base/printable.ts';
import { childrenOf, DerError, oidOf, readElement, Tag } from './der.ts';
import { issuerOf, subjectOf } from './distinguished-name.ts';
import { WEAK_CERTIFICATES } from './tls-settings.ts';

export type VerifyError = Error & { readonly code?: string | undefined };

export interface RefusedChain {
  readonly error: VerifyError;
  /** The peer's certificate, followed by those of its issuers that are known. */
  readonly chain: readonly X509Certificate[];
  /** Null if there is no trust store, so that the roots of Node.js apply. */
  readonly trusted: readonly X509Certificate[] | null;
  readonly peer: 'client' | 'server';
  /** Whether to name the setting that allows weak certificates. */
  readonly suggestsSetting: boolean;
}

const NAME_LENGTH_MAX = 256;
const UNKNOWN_CA = /SELF_SIGNED|^UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|^CERT_SIGNATURE_FAILURE$/;
const PURPOSES = { server: '1.3.6.1.5.5.7.3.1', client: '1.3.6.1.5.5.7.3.2' } as const;
/** The digests that OpenSSL refuses, by the OID of the signature algorithm. */
const WEAK_DIGESTS: Readonly<Record<string, string>> = {
  '1.2.840.113549.1.1.4': 'MD5',
  '1.2.840.113549.1.1.5': 'SHA-1',
  '1.3.14.3.2.29': 'SHA-1',
  '1.2.840.10040.4.3': 'SHA-1',
  '1.2.840.10045.4.1': 'SHA-1',
};

/** Anyone can choose the names in an untrusted certificate, so a name is truncated and escaped. */
export function quotedName(name: string): string {
  return printable(JSON.stringify(name.slice(0, NAME_LENGTH_MAX)));
}

export function quotedSubject(certificate: X509Certificate): string {
  return quotedName(readOr(() => subjectOf(certificate.raw), certificate.subject ?? ''));
}

/** Returns a clause that can follow "the certificate … is not trusted:". */
export function chainFault(refused: RefusedChain): string {
  const { error, chain, peer, suggestsSetting } = refused;
  const code = error.code ?? '';
  if (UNKNOWN_CA.test(code)) return unknownCaFault(refused);
  if (/^INVALID_(PURPOSE|CA)$/.test(code)) return usageFault(chain, peer);
  const isOutOfDate = /^CERT_(HAS_EXPIRED|NOT_YET_VALID)$/.test(code);
  const fault = isOutOfDate
    ? validityFault(refused, code === 'CERT_HAS_EXPIRED')
    : weakness(error.message, chain, suggestsSetting);
  if (fault === null) {
    return `OpenSSL reports "${error.message}" for the chain ${chain.map(quotedSubject).join(', ')}`;
  }
  // Curing the last error would not help if the chain also leads to no trusted certificate.
  return mayBeAnchored(refused) ? fault : `${unknownCaFault(refused)}; also, ${fault}`;
}

/**
 * Explains an error about a weak key or signature, which OpenSSL raises both for a peer's chain and when it loads the
 * local one. Returns null for any other error.
 */
export function weakness(message: string, chain: readonly X509Certificate[], suggestsSetting: boolean): string | null {
  let fault: string;
  if (/(md|digest algorithm) too weak/.test(message)) {
    const weak = chain.find((each) => weakDigestOf(each) !== undefined);
    fault =
      weak === undefined
        ? 'a certificate of the chain is signed with a weak digest'
        : `${roleOf(weak, chain)} is signed with ${weakDigestOf(weak)}, which is too weak`;
  } else if (/key too (small|weak)/.test(message)) {
    const candidates = /\bee\b/i.test(message) || chain.length === 1 ? chain.slice(0, 1) : chain.slice(1);
    const weak = candidates.toSorted((a, b) => modulusBitsOf(a) - modulusBitsOf(b))[0]!;
    fault = `${roleOf(weak, chain)} has ${describeKey(weak)}, which is too small`;
  } else return null;
  return suggestsSetting ? `${fault}; reissue it, or set ${WEAK_CERTIFICATES}=true` : fault;
}

/** Returns a phrase such as "a 1024-bit RSA key". */
export function describeKey(certificate: X509Certificate): string {
  const { asymmetricKeyType = 'unknown', asymmetricKeyDetails: details } = certificate.publicKey;
  const size = details?.modulusLength === undefined ? details?.namedCurve : `${details.modulusLength}-bit`;
  return size === undefined ? `a key of type ${asymmetricKeyType}` : `a ${size} ${asymmetricKeyType.toUpperCase()} key`;
}

/** Names the certificate of a chain that is the first to expire. The chain must not be empty. */
export function firstExpiry(chain: readonly X509Certificate[]): string {
  const first = chain.toSorted(byExpiry)[0]!;
  return `${roleOf(first, chain)} is valid until ${new Date(first.validTo).toISOString()}`;
}

/** OpenSSL has compared the dates with its own clock, so the certificate with the tightest date must be at fault. */
function validityFault(refused: RefusedChain, hasExpired: boolean): string {
  const tightestFirst = hasExpired ? byExpiry : byLatestStart;
  // OpenSSL ends the path at the first trusted issuer, and prefers a valid copy of it to any that the peer has sent.
  const path: X509Certificate[] = [];
  for (const certificate of refused.chain) {
    const anchor = trustedIssuers({ ...refused, chain: [certificate] })
      .sort(tightestFirst)
      .at(-1);
    path.push(certificate, ...(anchor === undefined ? [] : [anchor]));
    if (anchor !== undefined) break;
  }
  const faulty = path.toSorted(tightestFirst)[0]!;
  const time = new Date(hasExpired ? faulty.validTo : faulty.validFrom).toISOString();
  return `${roleOf(faulty, path)} ${hasExpired ? `has expired (at ${time})` : `is not valid before ${time}`}`;
}

function byExpiry(a: X509Certificate, b: X509Certificate): number {
  return Date.parse(a.validTo) - Date.parse(b.validTo);
}

function byLatestStart(a: X509Certificate, b: X509Certificate): number {
  return Date.parse(b.validFrom) - Date.parse(a.validFrom);
}

function unknownCaFault(refused: RefusedChain): string {
  const { chain, trusted } = refused;
  const store = trusted === null ? 'among the root certificates of Node.js' : 'in the trust store';
  // Issuers are found by name, so the chain ends where a signature does not match.
  const broken = chain.findIndex((each, index) => index + 1 < chain.length && !isSignedBy(each, chain[index + 1]!));
  const last = chain.at(broken)!;
  const issuer = quotedName(readOr(() => issuerOf(last.raw), last.issuer ?? ''));
  const namesakes = trusted?.filter(({ subject }) => subject === last.issuer) ?? [];
  const misread = chain.slice(0, chain.indexOf(last) + 1).find((each) => {
    // OpenSSL looks no further than a certificate that seems self-signed, even if the peer has sent its issuer.
    const endsPath = each === last ? each.subject === each.issuer : seemsSelfSigned(each, refused);
    return endsPath && !isSignedBy(each, each);
  });
  if (misread !== undefined) {
    const advice = 'give it a subject of its own, or add it to the trust store';
    return `${roleOf(misread, chain)} has the same subject as its CA, so OpenSSL takes it for self-signed; ${advice}`;
  }
  if (last === chain[0] && last.subject === last.issuer) return `it is self-signed, and is not ${store}`;
  if (namesakes.some((each) => isSignedBy(last, each))) {
    return `the key identifier or the key usage of the trusted CA ${issuer} does not fit ${roleOf(last, chain)}`;
  }
  if (namesakes.length > 0) return `its CA ${issuer} has another key than the CA of that name ${store}`;
  if (broken >= 0) return `${roleOf(last, chain)} was not signed with the key of the CA certificate ${issuer}`;
  const unsent = last.subject === last.issuer ? '' : `, and the ${refused.peer} did not send that CA's certificate`;
  return `its CA ${issuer} is not ${store}${unsent}`;
}

/** `checkIssued` compares names and key identifiers, but also needs a key usage that only a CA has. */
function seemsSelfSigned(certificate: X509Certificate, { chain, error }: RefusedChain): boolean {
  if (certificate === chain[0] && error.code === 'DEPTH_ZERO_SELF_SIGNED_CERT') return true;
  return certificate.checkIssued(certificate);
}

function usageFault(chain: readonly X509Certificate[], peer: RefusedChain['peer']): string {
  // Node's `keyUsage` is the extended key usage.
  const limited = chain.find(({ keyUsage }) => keyUsage?.includes(PURPOSES[peer]) === false);
  if (limited !== undefined) return `the extended key usage of ${roleOf(limited, chain)} lacks ${peer}Auth`;
  const issuer = chain.slice(1).find((each) => !each.ca && !(isVersion1(each) && each.subject === each.issuer));
  if (issuer !== undefined) {
    return `its issuer ${quotedSubject(issuer)} is not a CA certificate, which needs CA:TRUE and the key usage keyCertSign`;
  }
  return `its key usage does not permit its use by a TLS ${peer}`;
}

function trustedIssuers({ chain, trusted }: RefusedChain): X509Certificate[] {
  return trusted?.filter((ca) => chain.some((each) => each.issuer === ca.subject && isSignedBy(each, ca))) ?? [];
}

function mayBeAnchored(refused: RefusedChain): boolean {
  const { chain, trusted } = refused;
  if (trusted === null || trustedIssuers(refused).length > 0) return true;
  return trusted.some(({ raw }) => chain.some((each) => each.raw.equals(raw)));
}

function roleOf(certificate: X509Certificate, chain: readonly X509Certificate[]): string {
  return certificate === chain[0] ? 'the certificate' : `its CA certificate ${quotedSubject(certificate)}`;
}

function isSignedBy(certificate: X509Certificate, issuer: X509Certificate): boolean {
  return readOr(() => certificate.verify(issuer.publicKey), false);
}

function modulusBitsOf(certificate: X509Certificate): number {
  return certificate.publicKey.asymmetricKeyDetails?.modulusLength ?? Number.MAX_SAFE_INTEGER;
}

function weakDigestOf({ raw }: X509Certificate): string | undefined {
  return readOr(() => WEAK_DIGESTS[oidOf(childrenOf(childrenOf(readElement(raw))[1])[0])], undefined);
}

function isVersion1({ raw }: X509Certificate): boolean {
  return readOr(() => childrenOf(childrenOf(readElement(raw))[0])[0]?.tag !== Tag.CONTEXT_CONSTRUCTED, false);
}

/** A peer's certificate may have a part that neither Ottla nor OpenSSL can decode. */
function readOr<Value>(read: () => Value, fallback: Value): Value {
  try {
    return read();
  } catch (error) {
    if (error instanceof DerError || (error as VerifyError).code?.startsWith('ERR_OSSL')) return fallback;
    throw error;
  }
}
