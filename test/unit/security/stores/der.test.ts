import { expect, test } from 'vitest';
import {
  childrenOf,
  DerError,
  encode,
  encodeInteger,
  encodeOid,
  encodeTime,
  integerOf,
  octetsOf,
  oidOf,
  readElement,
  Tag,
} from '../../../../src/security/tls/der.ts';
import { fc } from '../../../support/seeded-check.ts';

const read = (hex: string) => readElement(Buffer.from(hex.replaceAll(' ', ''), 'hex'));

test('values are encoded as X.690 specifies', () => {
  expect(encodeOid('1.2.840.113549').toString('hex')).toBe('06062a864886f70d');
  expect(encodeOid('2.999.3').toString('hex')).toBe('0603883703');
  expect([0, 127, 128].map((value) => encodeInteger(value).toString('hex'))).toEqual(['020100', '02017f', '02020080']);
  expect(encodeTime(Date.UTC(2049, 11, 31)).toString('latin1')).toBe('\x17\x0d491231000000Z');
  expect(encodeTime(Date.UTC(2050, 0, 1)).toString('latin1')).toBe('\x18\x0f20500101000000Z');
});

test('what is written is read back', async () => {
  const property = fc.property(fc.nat(), fc.array(fc.nat()), fc.nat(70_000), (integer, arcs, length) => {
    const oid = [2, integer, ...arcs].join('.');
    const octets = encode(Tag.OCTET_STRING, Buffer.alloc(length));
    const [a, b, c] = childrenOf(readElement(encode(Tag.SEQUENCE, encodeInteger(integer), encodeOid(oid), octets)));
    expect([integerOf(a), oidOf(b), octetsOf(c).length]).toEqual([integer, oid, length]);
  });
  await fc.assert(property, { seed: 1 });
});

test("BER's indefinite lengths and split octet strings are read", () => {
  const [octets, integer] = childrenOf(read('3080 2480 04020000 040161 0000 020107 0000'));
  expect([octetsOf(octets).toString('hex'), integerOf(integer)]).toEqual(['000061', 7]);
});

test.each([
  '',
  '30',
  '3001',
  '3084ffffffff',
  '30850000000000',
  '0480 0000',
  '3080 0500',
  '1f0100',
  '3080'.repeat(50_000),
])('malformed input is a DerError (%#)', (hex) => {
  expect(() => read(hex)).toThrow(DerError);
});
