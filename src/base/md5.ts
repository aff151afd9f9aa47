/** Some formats prescribe MD5, which OpenSSL does not always provide. */

/** Follows a clause that says what needs MD5. */
export const NO_MD5 = "but this Node.js has no MD5, as in OpenSSL's FIPS mode";

/** Returns the digest in hexadecimal, or null if OpenSSL has no MD5. */
export function md5Hex(data: string | Buffer): string | null {
  try {
    // A single call costs much less than a Hash object.
    return process.getBuiltinModule('node:crypto').hash('md5', data);
  } catch {
    return null;
  }
}
