// The expected values are the test vectors of RFC 3961 (appendix A.1), RFC 3962 (appendix B) and RFC 8009 (appendix A).
import { expect, test } from 'vitest';
import { systemRandom } from '../../../../src/base/system.ts';
import { decryptCts, encryptCts } from '../../../../src/security/kerberos/aes-cts.ts';
import {
  checksum,
  decrypt,
  ENCRYPTION_TYPES,
  encrypt,
  findType,
  keyFromPassword,
  nFold,
} from '../../../../src/security/kerberos/encryption.ts';

const hex = (text: string) => Buffer.from(text, 'hex');
const counting = (length: number) => Buffer.from(Array.from({ length }, (_, index) => index));
const SALT = Buffer.from('ATHENA.MIT.EDUraeburn');
const SHA2_SALT = Buffer.concat([hex('10df9dd783e5bc8acea1730e74355f61'), SALT]);
const SHA256_KEY = { type: findType(19), bytes: hex('3705d96080c17728a0e800eab6e0d23c') };
const SHA384_KEY = {
  type: findType(20),
  bytes: hex('6d404d37faf79f9df0d33568d320669800eb4836472ea8a026d16b7182460c52'),
};

test.each([
  ['012345', 'be072631276b1955'],
  ['password', '78a07b6caf85fa'],
  ['Rough Consensus, and Running Code', 'bb6ed30870b7f0e0'],
  ['password', '59e4a8ca7c0385c3c37b3f6d2000247cb6e6bd5b3e'],
  ['MASSACHVSETTS INSTITVTE OF TECHNOLOGY', 'db3b0d8f0b061e603282b308a50841229ad798fab9540c1b'],
  ['Q', '518a54a215a8452a518a54a215a8452a518a54a215'],
  ['ba', 'fb25d531ae8974499f52fd92ea9857c4ba24cf297e'],
  ['kerberos', '6b65726265726f73'],
  ['kerberos', '6b65726265726f737b9b5b2b93132b93'],
  ['kerberos', '8372c236344e5f1550cd0747e15d62ca7a5a3bcea4'],
  ['kerberos', '6b65726265726f737b9b5b2b93132b935c9bdcdad95c9899c4cae4dee6d6cae4'],
])('folds %s to %s', (input, output) => {
  expect(nFold(Buffer.from(input), output.length / 2)).toEqual(hex(output));
});

test.each([
  'c6353568f2bf8cb4d8a580362da7ff7f97',
  'fc00783e0efdb2c1d445d4c8eff7ed2297687268d6ecccc0c07b25e25ecfe5',
  '39312523a78662d5be7fcbcc98ebf5a897687268d6ecccc0c07b25e25ecfe584',
  '97687268d6ecccc0c07b25e25ecfe584b3fffd940c16a18c1b5549d2f838029e39312523a78662d5be7fcbcc98ebf5',
  '97687268d6ecccc0c07b25e25ecfe5849dad8bbb96c4cdc03bc103e1a194bbd839312523a78662d5be7fcbcc98ebf5a8',
])('encrypts and decrypts with ciphertext stealing: vector %#', (sealed) => {
  const key = Buffer.from('chicken teriyaki');
  const plain = Buffer.from("I would like the General Gau's Chicken, please, ").subarray(0, sealed.length / 2);
  expect(encryptCts(key, plain)).toEqual(hex(sealed));
  expect(decryptCts(key, hex(sealed))).toEqual(plain);
});

test.each([
  [17, 'password', SALT, 1, '42263c6e89f4fc28b8df68ee09799f15'],
  [18, 'password', SALT, 1, 'fe697b52bc0d3ce14432ba036a92e65bbb52280990a2fa27883998d72af30161'],
  [17, 'password', SALT, 1200, '4c01cd46d632d01e6dbe230a01ed642a'],
  [18, 'password', SALT, 1200, '55a6ac740ad17b4846941051e1e8b0a7548d93b0ab30a8bc3ff16280382b8c2a'],
  [17, '\u{1d11e}', Buffer.from('EXAMPLE.COMpianist'), 50, 'f149c1f2e154a73452d43e7fe62a56e5'],
  [19, 'password', SHA2_SALT, undefined, '089bca48b105ea6ea77ca5d2f39dc5e7'],
  [20, 'password', SHA2_SALT, undefined, '45bd806dbf6a833a9cffc1c94589a222367a79bc21c413718906e9f578a78467'],
])('derives a key of type %i from a password: vector %#', async (id, password, salt, iterations, key) => {
  expect((await keyFromPassword(findType(id), password, salt, iterations)).bytes).toEqual(hex(key));
});

test.each([
  [
    SHA256_KEY,
    0,
    '7e5895eaf2672435bad817f545a37148',
    'ef85fb890bb8472f4dab20394dca781dad877eda39d50c870c0d5a0a8e48c718',
  ],
  [
    SHA256_KEY,
    6,
    '7bca285e2fd4130fb55b1a5c83bc5b24',
    '84d7f30754ed987bab0bf3506beb09cfb55402cef7e6877ce99e247e52d16ed4421dfdf8976c',
  ],
  [
    SHA256_KEY,
    16,
    '56ab21713ff62c0a1457200f6fa9948f',
    '3517d640f50ddc8ad3628722b3569d2ae07493fa8263254080ea65c1008e8fc295fb4852e7d83e1e7c48c37eebe6b0d3',
  ],
  [
    SHA256_KEY,
    21,
    'a7a4e29a4728ce10664fb64e49ad3fac',
    '720f73b18d9859cd6ccb4346115cd336c70f58edc0c4437c5573544c31c813bce1e6d072c186b39a413c2f92ca9b8334a287ffcbfc',
  ],
  [
    SHA384_KEY,
    0,
    'f764e9fa15c276478b2c7d0c4e5f58e4',
    '41f53fa5bfe7026d91faf9be959195a058707273a96a40f0a01960621ac612748b9bbfbe7eb4ce3c',
  ],
  [
    SHA384_KEY,
    6,
    'b80d3251c1f6471494256ffe712d0b9a',
    '4ed7b37c2bcac8f74f23c1cf07e62bc7b75fb3f637b9f559c7f664f69eab7b6092237526ea0d1f61cb20d69d10f2',
  ],
  [
    SHA384_KEY,
    16,
    '53bf8a0d105265d4e276428624ce5e63',
    'bc47ffec7998eb91e8115cf8d19dac4bbbe2e163e87dd37f49beca92027764f68cf51f14d798c2273f35df574d1f932e40c4ff255b36a266',
  ],
  [
    SHA384_KEY,
    21,
    '763e65367e864f02f55153c7e3b58af1',
    '40013e2df58e8751957d2878bcd2d6fe101ccfd556cb1eae79db3c3ee86429f2b2a602ac86fef6ecb647d6295fae077a1feb517508d2c16b4192e01f62',
  ],
])('encrypts and decrypts with SHA-2: vector %#', (key, length, confounder, cipher) => {
  expect(encrypt(key, 2, counting(length), { bytes: () => hex(confounder) })).toEqual(hex(cipher));
  expect(decrypt(key, 2, hex(cipher))).toEqual(counting(length));
});

test('computes the checksums with SHA-2', () => {
  expect(checksum(SHA256_KEY, 2, counting(21))).toEqual(hex('d78367186643d67b411cba9139fc1dee'));
  expect(checksum(SHA384_KEY, 2, counting(21))).toEqual(hex('45ee791567eefca37f4ac1e0222de80d43c3bfa06699672a'));
});

test.each(ENCRYPTION_TYPES)('$name decrypts only a whole message with its own key usage', (type) => {
  const key = { type, bytes: counting(type.keyBytes) };
  for (let length = 0; length <= 49; length++) {
    const cipher = encrypt(key, 2, counting(length), systemRandom);
    expect(decrypt(key, 2, cipher)).toEqual(counting(length));
    expect(decrypt(key, 3, cipher)).toBeNull();
    expect(decrypt(key, 2, cipher.subarray(0, length))).toBeNull();
  }
});
