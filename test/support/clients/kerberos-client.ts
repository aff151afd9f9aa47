/** A small Kerberos initiator. It shares the broker's codecs, so test/compat/kerberos checks those against other implementations. */
import { createHash } from 'node:crypto';
import { connect } from 'node:net';
import { systemRandom } from '../../../src/base/system.ts';
import {
  APPLICATION,
  encodeBytes,
  encodeEncrypted,
  encodeFields,
  encodeFlags,
  encodeKerberosTime,
  encodeKey,
  encodeMessage,
  encodeName,
  encryptedOf,
  keyOf,
  messageOf,
  numberOf,
  timeOf,
} from '../../../src/security/kerberos/asn1.ts';
import { checksum, decrypt, type Key, Usage } from '../../../src/security/kerberos/encryption.ts';
import { contextToken, unwrap, wrap } from '../../../src/security/kerberos/gss-tokens.ts';
import { type KeytabEntry, parseKeytab } from '../../../src/security/kerberos/keytab.ts';
import type { Principal } from '../../../src/security/kerberos/principal.ts';
import { KERBEROS_ERRORS } from '../../../src/security/kerberos/refusal.ts';
import { encodeInteger, encodeSequence, readElement } from '../../../src/security/tls/der.ts';
import type { RawConnection } from './raw-client.ts';

export interface Credential {
  readonly client: Principal;
  readonly ticket: Buffer;
  readonly sessionKey: Key;
  readonly endMs: number;
}

export type KdcTransport = (request: Buffer) => Buffer | Promise<Buffer>;

export function principal(text: string): Principal {
  const [name = '', realm = ''] = text.split('@');
  return { components: name.split('/'), realm };
}

/** Reaches a KDC at `127.0.0.1:port`. */
export function overTcp(address: string): KdcTransport {
  return async (request) => {
    const socket = connect(Number(address.split(':').at(-1)), '127.0.0.1');
    const frame = Buffer.concat([Buffer.alloc(4), request]);
    frame.writeUInt32BE(request.length);
    socket.write(frame);
    let reply = Buffer.alloc(0);
    for await (const chunk of socket) {
      reply = Buffer.concat([reply, chunk]);
      if (reply.length >= 4 && reply.length >= 4 + reply.readUInt32BE()) return reply.subarray(4);
    }
    throw new Error('The KDC closed the connection.');
  };
}

interface Authenticator {
  readonly timeMs?: number;
  readonly subkey?: Key;
  readonly isMutual?: boolean;
  /** Replaces the encoded GSS-API checksum. */
  readonly checksum?: Buffer;
}

function apRequest(
  { client, ticket, sessionKey }: Credential,
  usage: number,
  sum: Buffer,
  { timeMs = Date.now(), subkey, isMutual }: Authenticator,
): Buffer {
  const authenticator = encodeMessage(2, [
    5,
    client.realm,
    encodeName(client),
    sum,
    (timeMs % 1000) * 1000,
    encodeKerberosTime(timeMs),
    subkey && encodeKey(subkey),
    7,
  ]);
  return encodeMessage(14, [
    5,
    14,
    encodeFlags(isMutual ? 0x2000_0000 : 0),
    ticket,
    encodeEncrypted(sessionKey, usage, authenticator, systemRandom),
  ]);
}

export function initialToken(credential: Credential, options: Authenticator = {}): Buffer {
  const sum = options.checksum ?? encodeFields([0x8003, encodeBytes(Buffer.concat([Buffer.of(16)], 24))]);
  return contextToken('initiator', apRequest(credential, Usage.AUTHENTICATOR, sum, options));
}

/** Makes an AS request with a key, or a TGS request with a ticket. Rejects with the name of the KDC's error. */
export async function requestTicket(
  send: KdcTransport,
  proof: KeytabEntry | Credential,
  service: string,
  { options = 0, timeMs = Date.now(), fields: bodyFields = {}, usesMd5 = false } = {},
): Promise<Credential> {
  const isTgs = 'ticket' in proof;
  const [client, key] = isTgs ? [proof.client, proof.sessionKey] : [proof.principal, proof];
  const body = encodeFields({
    0: encodeFlags(options),
    1: encodeName(client),
    2: client.realm,
    3: encodeName(principal(service)),
    5: encodeKerberosTime(0),
    7: 1,
    8: encodeSequence(encodeInteger(key.type.id)),
    ...bodyFields,
  });
  const sum = usesMd5
    ? encodeFields([7, encodeBytes(createHash('md5').update(body).digest())])
    : encodeFields([key.type.checksumId, encodeBytes(checksum(key, Usage.TGS_CHECKSUM, body))]);
  const data = isTgs
    ? apRequest(proof, Usage.TGS_AUTHENTICATOR, sum, { timeMs })
    : encodeEncrypted(key, Usage.TIMESTAMP, encodeFields([encodeKerberosTime(timeMs)]), systemRandom);
  const type = isTgs ? 12 : 10;
  const items = encodeSequence(encodeFields({ 1: isTgs ? 1 : 2, 2: encodeBytes(data) }));
  const reply = readElement(await send(encodeMessage(type, { 1: 5, 2: type, 3: items, 4: body })));
  if (reply.tag === APPLICATION + 30) {
    throw new Error(
      Object.entries(KERBEROS_ERRORS).find(([, code]) => code === numberOf(messageOf(reply, 30)[6]))?.[0],
    );
  }
  const fields = messageOf(reply, type + 1);
  const plain = decrypt(key, isTgs ? Usage.TGS_REPLY : Usage.AS_REPLY, encryptedOf(fields[6]).cipher)!;
  const part = messageOf(readElement(plain), isTgs ? 26 : 25);
  return { client, ticket: fields[5]!.bytes, sessionKey: keyOf(part[0]), endMs: timeOf(part[7]) };
}

/** Gets a service ticket as a real client does, through a ticket-granting ticket. */
export async function serviceTicket(
  send: KdcTransport,
  keytab: Buffer,
  service = 'kafka/localhost',
): Promise<Credential> {
  const key = parseKeytab(keytab).entries[0]!;
  return requestTicket(send, await requestTicket(send, key, `krbtgt/${key.principal.realm}`), service);
}

/** Accepts the server's offer of no security layer. */
export function finalToken(key: Key, offer: Buffer, authorizationId = ''): Buffer {
  return wrap('initiator', key, 7, Buffer.concat([unwrap('acceptor', key, offer), Buffer.from(authorizationId)]));
}

interface LoginResponse {
  readonly errorCode: number;
  readonly authBytes: Buffer;
}

/** Returns the last SaslAuthenticate response. */
export async function logInWithTicket(
  connection: RawConnection,
  credential: Credential,
  token = initialToken(credential),
): Promise<LoginResponse> {
  const send = async (api: string, body: object): Promise<LoginResponse> =>
    ((await connection.send({ api, version: 1, body } as never, 30_000)) as unknown as { body: LoginResponse }).body;
  await send('SaslHandshake', { mechanism: 'GSSAPI' });
  const offer = await send('SaslAuthenticate', { authBytes: token });
  return offer.errorCode === 0
    ? send('SaslAuthenticate', { authBytes: finalToken(credential.sessionKey, offer.authBytes) })
    : offer;
}
