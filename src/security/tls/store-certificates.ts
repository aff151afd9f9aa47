/** The certificates of a key store and a trust store. A handshake does not need them, so they are decoded on first use. */
import type { X509Certificate } from 'node:crypto';
import type { KeyMaterial } from './key-material.ts';

const PEM_BLOCK = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

export class StoreCertificates {
  readonly #chainPem: readonly string[];
  readonly #trustedPem: readonly string[] | null;
  #own: readonly X509Certificate[] | undefined;
  #trusted: readonly X509Certificate[] | undefined;
  #hasCycle: boolean | undefined;

  constructor({ chainPem, trustedPem }: KeyMaterial) {
    this.#chainPem = chainPem;
    this.#trustedPem = trustedPem;
  }

  /** The key's own certificate, followed by its issuers. It is empty if there is no key store. */
  get own(): readonly X509Certificate[] {
    this.#own ??= parseAll(this.#chainPem);
    return this.#own;
  }

  /** Null if there is no trust store. */
  get trusted(): readonly X509Certificate[] | null {
    if (this.#trustedPem === null) return null;
    this.#trusted ??= parseAll(this.#trustedPem);
    return this.#trusted;
  }

  /** Whether some trusted CAs have certified each other. */
  get hasCycle(): boolean {
    this.#hasCycle ??= hasCycle(this.trusted ?? []);
    return this.#hasCycle;
  }
}

function parseAll(texts: readonly string[]): X509Certificate[] {
  const { X509Certificate } = process.getBuiltinModule('node:crypto');
  return texts.flatMap((text) => text.match(PEM_BLOCK) ?? []).map((block) => new X509Certificate(block));
}

/** Repeatedly drops the certificates whose issuer is not among the rest. Only a cycle can remain. */
function hasCycle(certificates: readonly X509Certificate[]): boolean {
  let rest = certificates.filter((certificate) => !certificate.checkIssued(certificate));
  for (let count = Number.POSITIVE_INFINITY; rest.length < count;) {
    count = rest.length;
    const bySubject = Map.groupBy(rest, (each) => keyOf(each.subject));
    rest = rest.filter((each) => bySubject.get(keyOf(each.issuer))?.some((issuer) => each.checkIssued(issuer)));
  }
  return rest.length > 0;
}

/** OpenSSL ignores case and surplus white space when it compares names. */
function keyOf(name: string | undefined): string {
  return (name ?? '').toLowerCase().replace(/[\s\\]/g, '');
}
