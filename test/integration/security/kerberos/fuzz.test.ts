// Damaged input must be refused with the parser's own error, and never with a TypeError or a RangeError.
import { expect, test } from 'vitest';
import { systemRandom } from '../../../../src/base/system.ts';
import { encryptedOf, messageOf, wholeElement } from '../../../../src/security/kerberos/asn1.ts';
import { decrypt, encrypt, type Key, Usage } from '../../../../src/security/kerberos/encryption.ts';
import { contextToken, readContextToken, wrap } from '../../../../src/security/kerberos/gss-tokens.ts';
import { readKdcRequest } from '../../../../src/security/kerberos/kdc-messages.ts';
import { KeytabError, parseKeytab } from '../../../../src/security/kerberos/keytab.ts';
import { SaslError } from '../../../../src/security/sasl/sasl-error.ts';
import { childrenOf, type DerElement, encode } from '../../../../src/security/tls/der.ts';
import { initialToken, requestTicket } from '../../../support/clients/kerberos-client.ts';
import { fc } from '../../../support/seeded-check.ts';
import {
  flipped,
  issue,
  keyFor,
  NOW_MS,
  newAcceptor,
  newKdc,
  sessionKeyOf,
} from '../../../unit/security/kerberos/realm.ts';

const someBytes = fc.uint8Array({ maxLength: 20 }).map((bytes) => Buffer.from(bytes));

function withDamagedBytes(valid: Buffer) {
  const position = fc.noBias(fc.nat(valid.length - 1));
  return fc.oneof(
    position.map((end) => valid.subarray(0, end)),
    fc.tuple(position, fc.integer({ min: 1, max: 255 })).map(([at, mask]) => flipped(valid, at, mask)),
    fc
      .tuple(position, someBytes)
      .map(([at, bytes]) => Buffer.concat([valid.subarray(0, at), bytes, valid.subarray(at + bytes.length)])),
  );
}

/** Lists every element with a function that replaces it and corrects the lengths around it. */
function slotsOf(element: DerElement, replace = (bytes: Buffer) => bytes) {
  const children = element.tag & 0x20 ? childrenOf(element, element.tag) : [];
  const parts = children.map(({ bytes }) => bytes);
  const inner = children.flatMap((child, index) =>
    slotsOf(child, (bytes) => replace(encode(element.tag, ...parts.with(index, bytes)))),
  );
  return [{ ...element, replace }, ...inner];
}

/** Random bytes rarely pass the outer lengths, so this also removes, repeats and refills single elements. */
function damaged(valid: Buffer) {
  const restructured = fc.noBias(fc.constantFrom(...slotsOf(wholeElement(valid)))).chain(({ tag, bytes, replace }) =>
    fc
      .oneof(
        fc.constantFrom(Buffer.alloc(0), encode(tag), Buffer.concat([bytes, bytes])),
        someBytes.map((content) => encode(tag, content)),
      )
      .map(replace),
  );
  return fc.oneof(withDamagedBytes(valid), restructured);
}

function inOctets(message: Buffer, octets: Buffer, replacements: fc.Arbitrary<Buffer>) {
  const { tag, replace } = slotsOf(wholeElement(message)).find(({ content }) => content.equals(octets));
  return replacements.map((bytes) => replace(encode(tag, bytes)));
}

/** Damages a plaintext and encrypts it again, as the holder of the key can. */
function resealed(message: Buffer, field: DerElement, key: Key, usage: number) {
  const { cipher } = encryptedOf(field);
  return inOctets(
    message,
    cipher,
    damaged(decrypt(key, usage, cipher)).map((plain) => encrypt(key, usage, plain, systemRandom)),
  );
}

/** Returns the distinct refusals, which show that the inputs got past the first check. */
async function fuzz(inputs: fc.Arbitrary<Buffer>, run: (input: Buffer) => unknown, errorClass?: typeof Error) {
  const causes = new Set<string>();
  const check = (input: Buffer) => {
    try {
      run(input);
    } catch (error) {
      if (error.constructor !== errorClass) throw error;
      causes.add(error.message);
    }
  };
  await fc.assert(fc.property(inputs, check), { numRuns: 600 });
  return causes;
}

const key = sessionKeyOf();
const token = initialToken(issue(), { timeMs: NOW_MS, subkey: key, isMutual: true });
const apRequest = readContextToken('initiator', token);
const [, , , ticket, authenticator] = messageOf(wholeElement(apRequest), 14);
const asToken = (message: Buffer) => contextToken('initiator', message);

test.each([
  ['token', withDamagedBytes(token)],
  ['AP-REQ', damaged(apRequest).map(asToken)],
  ['decrypted ticket', resealed(apRequest, messageOf(ticket, 1)[3], keyFor(), Usage.TICKET).map(asToken)],
  ['decrypted authenticator', resealed(apRequest, authenticator, key, Usage.AUTHENTICATOR).map(asToken)],
])('the acceptor survives a damaged %s', async (_part, tokens) => {
  const causes = await fuzz(tokens, (input) => newAcceptor().begin()(input), SaslError);
  expect(causes.size).toBeGreaterThan(5);
  expect([...causes].join()).not.toMatch(/\p{Cc}/u);
});

test('the acceptor survives a damaged Wrap token', async () => {
  const signed = (payload: Buffer) => wrap('initiator', key, 7, payload);
  const first = initialToken(issue(), { timeMs: NOW_MS });
  const run = (input: Buffer) => [first, input].map(newAcceptor().begin());
  const tokens = fc.oneof(withDamagedBytes(signed(Buffer.of(1, 0, 0, 0))), someBytes.map(signed));
  expect((await fuzz(tokens, run, SaslError)).size).toBeGreaterThan(2);
});

const { kdc, refusals } = await newKdc();

test('the KDC replies to every damaged request', async () => {
  const requests: Buffer[] = [];
  const send = (request: Buffer) => {
    requests.push(request);
    return kdc.handle(request);
  };
  const [alice] = parseKeytab(kdc.userKeytab('alice')).entries;
  const granting = await requestTicket(send, alice, 'krbtgt/A.TEST', { timeMs: NOW_MS });
  await requestTicket(send, granting, 'kafka/localhost', { timeMs: NOW_MS });
  const [asRequest, tgsRequest] = requests;
  const [timestamp, proof] = requests.flatMap((request) => [...readKdcRequest(request).preauthentication.values()]);
  for (const inputs of [
    ...requests.map(damaged),
    inOctets(asRequest, timestamp, resealed(timestamp, wholeElement(timestamp), alice, Usage.TIMESTAMP)),
    inOctets(
      tgsRequest,
      proof,
      resealed(proof, messageOf(wholeElement(proof), 14)[4], granting.sessionKey, Usage.TGS_AUTHENTICATOR),
    ),
  ]) {
    // These are the tags of AS-REP, TGS-REP and KRB-ERROR.
    await fuzz(inputs, (input) => expect([0x6b, 0x6d, 0x7e]).toContain(wholeElement(kdc.handle(input)).tag));
    expect(new Set(refusals.splice(0)).size).toBeGreaterThan(4);
  }
});

test('the keytab reader survives a damaged file', async () => {
  expect((await fuzz(withDamagedBytes(kdc.serviceKeytab()), parseKeytab, KeytabError)).size).toBeGreaterThan(1);
});
