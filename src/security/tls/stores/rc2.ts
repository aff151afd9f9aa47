/**
 * RC2 decryption (RFC 2268). Java 8 and OpenSSL 1 encrypt the certificates of a PKCS12 store with 40-bit RC2, which
 * Node offers only if the process was started with --openssl-legacy-provider.
 */

/** The RFC's PITABLE, a permutation of the byte values. */
const PERMUTATION =
  'd978f9c419ddb5ed28e9fd794aa0d89dc67e37832b76538e624c6488448bfba2' +
  '179a59f587b34f1361456d8d09817d32bd8f40eb86b77b0bf09521225c6b4e82' +
  '54d66593ce60b21c7356c014a78cf1dc1275ca1f3bbee4d1423dd430a33cb626' +
  '6fbf0eda4669075727f21d9bbc944303f811c7f690ef3ee706c3d52fc8661ed7' +
  '08e8eade8052eef784aa72ac354d6a2a961ad2715a1549744b9fd05e0418a4ec' +
  'c2e0416e0f51cbcc2491af50a1f47039997c3a8523b8b47afc02365b25559731' +
  '2d5dfa98e38a92ae05df2910676cbac9d300e6cfe19ea82c6316013f58e289a9' +
  '0d38341bab33ffb0bb480c5fb9b1cd2ec5f3db47e5a59c770aa62068fe7fc1ad';

const BLOCK_BYTES = 8;
const ROTATIONS = [1, 2, 3, 5];

/** Decrypts whole blocks and leaves the padding in place. The effective key length is the length of `key`. */
export function decryptRc2Cbc({ key, iv, data }: { key: Buffer; iv: Buffer; data: Buffer }): Buffer {
  const schedule = expandKey(key);
  const plain = Buffer.alloc(data.length);
  const words = new Uint16Array(4);
  for (let offset = 0; offset < data.length; offset += BLOCK_BYTES) {
    const previous = offset === 0 ? iv : data.subarray(offset - BLOCK_BYTES);
    for (let i = 0; i < 4; i++) words[i] = data.readUInt16LE(offset + 2 * i);
    decryptBlock(words, schedule);
    for (let i = 0; i < 4; i++) plain.writeUInt16LE(words[i]! ^ previous.readUInt16LE(2 * i), offset + 2 * i);
  }
  return plain;
}

function expandKey(key: Buffer): Uint16Array {
  const table = Buffer.from(PERMUTATION, 'hex');
  const bytes = Buffer.concat([key], 128);
  const { length } = key;
  for (let i = length; i < 128; i++) bytes[i] = table[(bytes[i - 1]! + bytes[i - length]!) & 0xff]!;
  bytes[128 - length] = table[bytes[128 - length]!]!;
  for (let i = 127 - length; i >= 0; i--) bytes[i] = table[bytes[i + 1]! ^ bytes[i + length]!]!;
  return Uint16Array.from({ length: 64 }, (_, i) => bytes.readUInt16LE(2 * i));
}

/** Undoes the sixteen mixing rounds, and the mashing rounds that follow the fifth and the eleventh. */
function decryptBlock(words: Uint16Array, schedule: Uint16Array): void {
  for (let round = 15; round >= 0; round--) {
    for (let i = 3; i >= 0; i--) {
      const rotated = (words[i]! >>> ROTATIONS[i]!) | (words[i]! << (16 - ROTATIONS[i]!));
      const selector = words[(i + 3) & 3]!;
      const mixed = (selector & words[(i + 2) & 3]!) + (~selector & words[(i + 1) & 3]!);
      words[i] = rotated - schedule[4 * round + i]! - mixed;
    }
    if (round !== 11 && round !== 5) continue;
    for (let i = 3; i >= 0; i--) words[i] = words[i]! - schedule[words[(i + 3) & 3]! & 63]!;
  }
}
