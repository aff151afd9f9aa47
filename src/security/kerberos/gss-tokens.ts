/** The tokens of the Kerberos GSS-API mechanism (RFC 4121). The readers throw Refusal or DerError. */

import { isSameSecret } from '../sasl/scram-keys.ts';
import { DerError, encode, encodeOid, expectTag, oidOf } from '../tls/der.ts';
import { APPLICATION, firstElement, wholeElement } from './asn1.ts';
import { checksum, type Key, Usage } from './encryption.ts';
import { Refusal } from './refusal.ts';

type Sender = 'initiator' | 'acceptor';

const KERBEROS_OID = '1.2.840.113554.1.2.2';
const SPNEGO_OID = '1.3.6.1.5.5.2';
const SENDERS = {
  initiator: { contextTokenId: 1, wrapFlags: 0, usage: Usage.INITIATOR_WRAP },
  acceptor: { contextTokenId: 2, wrapFlags: 1, usage: Usage.ACCEPTOR_WRAP },
} as const;
/** SentByAcceptor, Sealed and AcceptorSubkey. A receiver must ignore the others. */
const KNOWN_WRAP_FLAGS = 0x07;
const WRAP_TOKEN_ID = 0x0504;
const FILLER = 0xff;
const HEADER_BYTES = 16;

/** Frames an AP-REQ or an AP-REP. */
export function contextToken(sender: Sender, message: Buffer): Buffer {
  return encode(APPLICATION, encodeOid(KERBEROS_OID), Buffer.of(SENDERS[sender].contextTokenId, 0), message);
}

export function readContextToken(sender: Sender, token: Buffer): Buffer {
  const { content } = expectTag(wholeElement(token), APPLICATION);
  const mechanism = firstElement(content);
  const oid = oidOf(mechanism);
  if (oid !== KERBEROS_OID) {
    throw new Refusal(
      'GENERIC',
      `the token is for the mechanism ${oid === SPNEGO_OID ? 'SPNEGO' : oid}, but GSSAPI needs Kerberos 5`,
    );
  }
  const inner = content.subarray(mechanism.bytes.length);
  if (inner[0] !== SENDERS[sender].contextTokenId || inner[1] !== 0) throw new DerError('the token has the wrong type');
  return inner.subarray(2);
}

/** The checksum covers the header without its two counts. */
function wrapChecksum(sender: Sender, key: Key, { header, payload }: { header: Buffer; payload: Buffer }): Buffer {
  return checksum(key, SENDERS[sender].usage, Buffer.concat([payload, Buffer.from(header).fill(0, 4, 8)]));
}

/** Returns a Wrap token without confidentiality, which is the only kind that SASL's negotiation uses. */
export function wrap(sender: Sender, key: Key, sequenceNumber: number, payload: Buffer): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt16BE(WRAP_TOKEN_ID);
  header.set([SENDERS[sender].wrapFlags, FILLER], 2);
  header.writeUInt16BE(key.type.macBytes, 4);
  header.writeUInt32BE(sequenceNumber, 12);
  return Buffer.concat([header, payload, wrapChecksum(sender, key, { header, payload })]);
}

/** The sequence number is not checked, because each side sends only one token, and the Go clients always write 0. */
export function unwrap(sender: Sender, key: Key, token: Buffer): Buffer {
  const { macBytes } = key.type;
  const [header, rotated] = [token.subarray(0, HEADER_BYTES), token.subarray(HEADER_BYTES)];
  const isExpected =
    rotated.length >= macBytes &&
    header.readUInt16BE(0) === WRAP_TOKEN_ID &&
    (header.readUInt8(2) & KNOWN_WRAP_FLAGS) === SENDERS[sender].wrapFlags &&
    header[3] === FILLER &&
    header.readUInt16BE(4) === macBytes;
  if (!isExpected) throw new Refusal('GENERIC', `the message is not an unencrypted Wrap token of the ${sender}`);
  // Windows rotates the checksum to the front.
  const rotation = header.readUInt16BE(6) % rotated.length;
  const body = Buffer.concat([rotated.subarray(rotation), rotated.subarray(0, rotation)]);
  const payload = body.subarray(0, -macBytes);
  if (isSameSecret(wrapChecksum(sender, key, { header, payload }), body.subarray(-macBytes))) return payload;
  throw new Refusal('BAD_INTEGRITY', 'the Wrap token was altered, or was signed with another key');
}
