/**
 * Encodes the fatal alert with which a server refuses a client's certificate.
 *
 * Node completes the handshake whatever the certificate is, and has no API for sending an alert. A client that sees only
 * a closed connection retries until its timeout, whereas an alert makes it fail at once and report the cause.
 */

export const Alert = {
  HANDSHAKE_FAILURE: 40,
  BAD_CERTIFICATE: 42,
  CERTIFICATE_EXPIRED: 45,
  UNKNOWN_CA: 48,
  ACCESS_DENIED: 49,
  CERTIFICATE_REQUIRED: 116,
} as const;

const FATAL = 2;
const ALERT_RECORD = 21;
const ENCRYPTED_RECORD = 23;
const TAG_BYTES = 16;
const NONCE_BYTES = 12;

const suites = {
  TLS_AES_128_GCM_SHA256: { cipher: 'aes-128-gcm', keyBytes: 16, hash: 'sha256' },
  TLS_AES_256_GCM_SHA384: { cipher: 'aes-256-gcm', keyBytes: 32, hash: 'sha384' },
  TLS_CHACHA20_POLY1305_SHA256: { cipher: 'chacha20-poly1305', keyBytes: 32, hash: 'sha256' },
} as const;

/** Returns the alert for one of OpenSSL's certificate verification errors. */
export function alertFor(verificationCode: string): number {
  if (/^CERT_(HAS_EXPIRED|NOT_YET_VALID)$/.test(verificationCode)) return Alert.CERTIFICATE_EXPIRED;
  return /SELF_SIGNED|^UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)/.test(verificationCode)
    ? Alert.UNKNOWN_CA
    : Alert.BAD_CERTIFICATE;
}

/** Returns a TLS 1.2 alert record, which is valid in place of the server's ChangeCipherSpec. */
export function plainAlert(alert: number): Buffer {
  return Buffer.of(ALERT_RECORD, 3, 3, 0, 2, FATAL, alert);
}

/**
 * Returns a TLS 1.3 alert record that is valid as the first record under the server's application traffic secret (RFC
 * 8446, sections 5.2 and 7.3), or null for an unknown cipher suite.
 */
export function encryptedAlert(alert: number, suiteName: string, trafficSecret: Buffer): Buffer | null {
  if (!Object.hasOwn(suites, suiteName)) return null;
  const { createCipheriv, createHmac } = process.getBuiltinModule('node:crypto');
  const suite = suites[suiteName as keyof typeof suites];
  // This is HKDF-Expand-Label with an empty context, for a length of at most one hash block.
  const expand = (label: string, length: number): Buffer =>
    createHmac(suite.hash, trafficSecret)
      .update(Buffer.of(0, length, label.length, ...Buffer.from(label), 0, 1))
      .digest()
      .subarray(0, length);
  const content = Buffer.of(FATAL, alert, ALERT_RECORD);
  const header = Buffer.of(ENCRYPTED_RECORD, 3, 3, 0, content.length + TAG_BYTES);
  const cipher = createCipheriv(
    suite.cipher as 'aes-128-gcm', // All three ciphers have the same interface.
    expand('tls13 key', suite.keyBytes),
    expand('tls13 iv', NONCE_BYTES),
    { authTagLength: TAG_BYTES },
  );
  cipher.setAAD(header);
  return Buffer.concat([header, cipher.update(content), cipher.final(), cipher.getAuthTag()]);
}
