/**
 * Reads certificates and private keys from PEM text (RFC 7468). Text that has passed through a properties file, an
 * environment variable or YAML often has spaces or a literal `\n` in place of its line breaks, so the reader relies
 * only on the BEGIN and END markers. A damaged block is an error, because skipping it would silently change a
 * certificate chain or the set of trusted certificates.
 */
import type { KeyObject, X509Certificate } from 'node:crypto';
import { decryptPrivateKey } from './password-encryption.ts';
import { assertMd5, checkEntryCount, PasswordError, parseCertificate, parsePrivateKey, StoreError } from './store.ts';

interface Block {
  readonly label: string;
  /** The cipher and IV of a key in OpenSSL's traditional encrypted format. */
  readonly dekInfo: string | undefined;
  readonly der: Buffer;
}

const CERTIFICATE_LABELS = ['CERTIFICATE', 'X509 CERTIFICATE'];
const MARKER = /---(BEGIN|END)\s([A-Z0-9\s]{1,80})---/g;
const ENCRYPTION_HEADERS = /^[-\s]*Proc-Type:\s*4,ENCRYPTED\s*DEK-Info:\s*([\w-]{1,32},[0-9A-Fa-f]{16,32})\s/;

export function looksLikePem(text: string): boolean {
  return text.includes('---BEGIN');
}

/** Returns at least one certificate, in the order of the text. */
export function readPemCertificates(text: string): X509Certificate[] {
  const allBlocks = readBlocks(text);
  // OpenSSL's trust settings can mark a certificate as rejected, so reading only the certificate could trust too much.
  if (allBlocks.some(({ label }) => label === 'TRUSTED CERTIFICATE')) {
    throw new StoreError(
      "It has a TRUSTED CERTIFICATE block, whose trust settings are not supported. Convert it with 'openssl x509'.",
    );
  }
  const blocks = allBlocks.filter(({ label }) => CERTIFICATE_LABELS.includes(label));
  if (blocks.length === 0) throw new StoreError('It contains no certificate ("-----BEGIN CERTIFICATE-----").');
  return blocks.map(({ der }) => parseCertificate(der));
}

export async function readPemKey(text: string, password: string | null): Promise<KeyObject> {
  const blocks = readBlocks(text).filter(({ label }) => label.endsWith('PRIVATE KEY'));
  const [block] = blocks;
  if (block === undefined) throw new StoreError('It contains no private key ("-----BEGIN PRIVATE KEY-----").');
  if (blocks.length > 1) throw new StoreError(`It contains ${blocks.length} private keys. Keep only one.`);
  if (block.dekInfo !== undefined) return decryptTraditionalKey(block, password);
  switch (block.label) {
    case 'ENCRYPTED PRIVATE KEY':
      return decryptPrivateKey(block.der, password);
    case 'PRIVATE KEY':
      return parsePrivateKey(block.der);
    case 'RSA PRIVATE KEY':
      return parsePrivateKey(block.der, 'pkcs1');
    case 'EC PRIVATE KEY':
      return parsePrivateKey(block.der, 'sec1');
    default:
      throw new StoreError('Its private key is not in PKCS8, PKCS1 or SEC1 format.');
  }
}

/**
 * Decrypts a key in OpenSSL's traditional encrypted format. That format derives the encryption key with a single hash
 * iteration, so a synchronous call is fast enough.
 */
function decryptTraditionalKey({ label, dekInfo, der }: Block, password: string | null): KeyObject {
  const { createPrivateKey, getCipherInfo } = process.getBuiltinModule('node:crypto');
  const cipher = dekInfo!.split(',')[0]!;
  if (getCipherInfo(cipher) === undefined || !/^(AES|DES-EDE|CAMELLIA|ARIA)/i.test(cipher)) {
    throw new StoreError('Its private key is encrypted with an unsupported cipher. Encrypt it with AES.');
  }
  if (password === null) throw new PasswordError();
  const body = der.toString('base64').replace(/.{64}(?=.)/g, '$&\n');
  const key = `-----BEGIN ${label}-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: ${dekInfo}\n\n${body}\n-----END ${label}-----\n`;
  try {
    return createPrivateKey({ key, passphrase: password });
  } catch {
    // The format derives its key with MD5, so without MD5 even the right password fails.
    assertMd5();
    throw new PasswordError();
  }
}

function readBlocks(source: string): Block[] {
  // Base64 has no backslashes, so every backslash belongs to an escaped line break or a line continuation.
  const text = source.replace(/\\+[nrt]?/g, ' ');
  const blocks: Block[] = [];
  let open: { readonly label: string; readonly start: number } | null = null;
  const unpaired = () => new StoreError(`Its PEM block ${blocks.length + 1} lacks a matching BEGIN or END line.`);
  for (const marker of text.matchAll(MARKER)) {
    const label = marker[2]!.trim().replace(/\s+/g, ' ');
    if (open === null && marker[1] === 'BEGIN') {
      open = { label, start: marker.index + marker[0].length };
    } else if (open?.label === label && marker[1] === 'END') {
      checkEntryCount(blocks.push(readBlock(label, text.slice(open.start, marker.index), blocks.length + 1)));
      open = null;
    } else {
      throw unpaired();
    }
  }
  if (open !== null) throw unpaired();
  return blocks;
}

function readBlock(label: string, body: string, position: number): Block {
  const headers = ENCRYPTION_HEADERS.exec(body);
  const base64 = body
    .slice(headers?.[0].length ?? 0)
    .replace(/\s+/g, '')
    .replace(/^-{1,9}|-{1,9}$/g, '');
  if (!/^[A-Za-z0-9+/]+={0,2}$/.test(base64)) throw new StoreError(`Its PEM block ${position} is not valid Base64.`);
  return { label, dekInfo: headers?.[1], der: Buffer.from(base64, 'base64') };
}
