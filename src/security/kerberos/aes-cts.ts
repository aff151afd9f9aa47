/** AES in CBC mode with ciphertext stealing and a zero IV (RFC 3962). Node.js does not offer OpenSSL's own CTS mode. */
import { createCipheriv, createDecipheriv } from 'node:crypto';

export const BLOCK_BYTES = 16;

function cbc(create: typeof createCipheriv | typeof createDecipheriv, key: Buffer, blocks: Buffer): Buffer {
  const cipher = create(`aes-${key.length * 8}-cbc`, key, Buffer.alloc(BLOCK_BYTES)).setAutoPadding(false);
  return Buffer.concat([cipher.update(blocks), cipher.final()]);
}

function lastBlockStart({ length }: Buffer): number {
  return (Math.ceil(length / BLOCK_BYTES) - 1) * BLOCK_BYTES;
}

/** The input has at least one block. */
export function encryptCts(key: Buffer, plain: Buffer): Buffer {
  const last = lastBlockStart(plain);
  const blocks = cbc(createCipheriv, key, Buffer.concat([plain], last + BLOCK_BYTES));
  if (last === 0) return blocks;
  const previous = last - BLOCK_BYTES;
  return Buffer.concat(
    [blocks.subarray(0, previous), blocks.subarray(last), blocks.subarray(previous, last)],
    plain.length,
  );
}

/** The input has at least one block. */
export function decryptCts(key: Buffer, sealed: Buffer): Buffer {
  const last = lastBlockStart(sealed);
  if (last === 0) return cbc(createDecipheriv, key, sealed);
  const previous = last - BLOCK_BYTES;
  const [final, partial] = [sealed.subarray(previous, last), sealed.subarray(last)];
  // The padding was zeros, so the end of the decrypted final block is what was cut from the partial one.
  const stolen = cbc(createDecipheriv, key, final).subarray(partial.length);
  const blocks = Buffer.concat([sealed.subarray(0, previous), partial, stolen, final]);
  return cbc(createDecipheriv, key, blocks).subarray(0, sealed.length);
}
