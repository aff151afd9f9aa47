/**
 * Reads PKCS12 stores (RFC 7292). Node's `pfx` option cannot replace this reader, because that option cannot read trust
 * stores, keys whose password differs from the store's, or stores that Java 8 wrote.
 */
import type { X509Certificate } from 'node:crypto';
import { childrenOf, type DerElement, expectTag, octetsOf, oidOf, readElement, Tag } from '../der.ts';
import {
  type Digest,
  iterationsOf,
  Purpose,
  pkcs12Kdf,
  SHA1,
  SHA224,
  SHA256,
  SHA384,
  SHA512,
} from './key-derivation.ts';
import { decryptPrivateKey, decryptSequence, pkcs12Passwords, unsupportedAlgorithm } from './password-encryption.ts';
import {
  checkEntryCount,
  type KeyEntry,
  PasswordError,
  parseCertificate,
  parsePrivateKey,
  type Store,
  StoreError,
} from './store.ts';

const Oid = {
  DATA: '1.2.840.113549.1.7.1',
  ENCRYPTED_DATA: '1.2.840.113549.1.7.6',
  KEY_BAG: '1.2.840.113549.1.12.10.1.1',
  SHROUDED_KEY_BAG: '1.2.840.113549.1.12.10.1.2',
  CERTIFICATE_BAG: '1.2.840.113549.1.12.10.1.3',
  FRIENDLY_NAME: '1.2.840.113549.1.9.20',
  LOCAL_KEY_ID: '1.2.840.113549.1.9.21',
  /** Java marks a trustedCertEntry with this attribute. */
  TRUSTED_KEY_USAGE: '2.16.840.1.113894.746875.1.1',
} as const;

const MAC_DIGESTS: Readonly<Record<string, Digest>> = {
  '1.3.14.3.2.26': SHA1,
  '2.16.840.1.101.3.4.2.1': SHA256,
  '2.16.840.1.101.3.4.2.2': SHA384,
  '2.16.840.1.101.3.4.2.3': SHA512,
  '2.16.840.1.101.3.4.2.4': SHA224,
};

/**
 * The maximum number of sections in a store. It is limited because each section may need a slow key derivation. Tools
 * normally write two sections: one for the keys and one for the certificates.
 */
const MAX_SECTIONS = 8;
const MAX_KEYS = 100;
const MAX_CHAIN_LENGTH = 10;

interface Bag {
  readonly type: string;
  readonly value: DerElement;
  /** The encoded values of each attribute, by OID. */
  readonly attributes: ReadonlyMap<string, Buffer>;
}

interface CertificateBag extends Bag {
  readonly certificate: X509Certificate;
}

/** Without a password, the store's integrity is not checked, as in Java. */
export async function readPkcs12(file: Buffer, password: string | null): Promise<Store> {
  const [_version, authenticatedSafe, mac] = childrenOf(readElement(file));
  const content = octetsOf(explicitValue(childrenOf(authenticatedSafe)[1]));
  if (mac !== undefined && password !== null) await checkMac(mac, content, password);

  const sections = childrenOf(readElement(content));
  if (sections.length > MAX_SECTIONS) throw new StoreError(`It has more than ${MAX_SECTIONS} sections.`);
  const bags: Bag[] = [];
  for (const section of sections) {
    const elements = childrenOf(await openSection(section, password));
    checkEntryCount(bags.length + elements.length);
    bags.push(...elements.map(readBag));
  }

  const certificates = bags.filter(({ type }) => type === Oid.CERTIFICATE_BAG).map(readCertificateBag);
  const keyBags = bags.filter(({ type }) => type === Oid.KEY_BAG || type === Oid.SHROUDED_KEY_BAG);
  if (keyBags.length > MAX_KEYS) throw new StoreError(`It has more than ${MAX_KEYS} private keys.`);
  const marked = certificates.filter(({ attributes }) => attributes.has(Oid.TRUSTED_KEY_USAGE));
  // `openssl pkcs12 -export -nokeys` marks no certificate as trusted. A store without keys can only be a trust store,
  // so if it has no marked certificates, all its certificates are trusted.
  const trusted = marked.length === 0 && keyBags.length === 0 ? certificates : marked;
  return {
    keys: keyBags.map((bag) => keyEntry(bag, certificates)),
    trusted: trusted.map(({ certificate }) => certificate),
  };
}

async function checkMac(mac: DerElement, content: Buffer, password: string): Promise<void> {
  const { createHmac, hash, timingSafeEqual } = process.getBuiltinModule('node:crypto');
  const [digestInfo, salt, count] = childrenOf(mac);
  const [algorithm, value] = childrenOf(digestInfo);
  const oid = oidOf(childrenOf(algorithm)[0]);
  const digest = MAC_DIGESTS[oid] ?? unsupportedAlgorithm(oid);
  const iterations = count === undefined ? 1 : iterationsOf(count);
  const expected = octetsOf(value);
  for (const encoded of pkcs12Passwords(password)) {
    const derivation = { digest, password: encoded, salt: octetsOf(salt), iterations };
    const key = await pkcs12Kdf(derivation, Purpose.MAC, hash(digest.name, '', 'buffer').length);
    const actual = createHmac(digest.name, key).update(content).digest();
    if (expected.length === actual.length && timingSafeEqual(expected, actual)) return;
  }
  throw new PasswordError();
}

/** Returns the section's sequence of bags. */
async function openSection(section: DerElement, password: string | null): Promise<DerElement> {
  const [type, content] = childrenOf(section);
  const oid = oidOf(type);
  if (oid === Oid.DATA) return readElement(octetsOf(explicitValue(content)));
  if (oid !== Oid.ENCRYPTED_DATA) unsupportedAlgorithm(oid);
  const [_version, encrypted] = childrenOf(explicitValue(content));
  const [_contentType, algorithm, data] = childrenOf(encrypted);
  return decryptSequence(algorithm, octetsOf(data, Tag.CONTEXT), password);
}

function explicitValue(field: DerElement | undefined): DerElement {
  return readElement(expectTag(field, Tag.CONTEXT_CONSTRUCTED).content);
}

function readBag(element: DerElement): Bag {
  const [type, value, attributeSet] = childrenOf(element);
  const attributes = new Map<string, Buffer>();
  for (const attribute of attributeSet === undefined ? [] : childrenOf(attributeSet, Tag.SET)) {
    const [id, values] = childrenOf(attribute);
    attributes.set(oidOf(id), expectTag(values, Tag.SET).content);
  }
  return { type: oidOf(type), value: explicitValue(value), attributes };
}

function readCertificateBag(bag: Bag): CertificateBag {
  const [_type, value] = childrenOf(bag.value);
  return { ...bag, certificate: parseCertificate(octetsOf(explicitValue(value))) };
}

function keyEntry(key: Bag, certificates: readonly CertificateBag[]): KeyEntry {
  const sharing = (oid: string) => {
    const value = key.attributes.get(oid);
    return value === undefined ? undefined : certificates.find(({ attributes }) => attributes.get(oid)?.equals(value));
  };
  const own = sharing(Oid.LOCAL_KEY_ID) ?? sharing(Oid.FRIENDLY_NAME) ?? certificates[0];
  return {
    chain: own === undefined ? [] : chainOf(own.certificate, certificates),
    readKey: async (password) =>
      key.type === Oid.KEY_BAG ? parsePrivateKey(key.value.bytes) : decryptPrivateKey(key.value.bytes, password),
  };
}

/** The format does not record chains, so they are rebuilt from the issuers' names and key identifiers. */
function chainOf(own: X509Certificate, certificates: readonly CertificateBag[]): X509Certificate[] {
  const chain = [own];
  while (chain.length < MAX_CHAIN_LENGTH) {
    const last = chain.at(-1)!;
    const issuer = certificates.find(({ certificate }) => last.checkIssued(certificate))?.certificate;
    if (issuer === undefined || chain.some(({ raw }) => raw.equals(issuer.raw))) break;
    chain.push(issuer);
  }
  return chain;
}
