/** The rows of the cost table for what Kerberos parses before a login: a GSSAPI token, and a request to the test KDC. */

import { connect } from '../../src/index.ts';
import { encodeBytes, encodeFields, encodeFlags, encodeMessage, encodeName } from '../../src/security/kerberos/asn1.ts';
import { ENCRYPTION_TYPES } from '../../src/security/kerberos/encryption.ts';
import { contextToken } from '../../src/security/kerberos/gss-tokens.ts';
import { TOKEN_BYTES_MAX } from '../../src/security/kerberos/gssapi-exchange.ts';
import { KDC_REQUEST_BYTES_MAX } from '../../src/security/kerberos/kdc.ts';
import { encodeKeytab } from '../../src/security/kerberos/keytab.ts';
import { LOGIN_MODULE_CLASSES } from '../../src/security/sasl/jaas.ts';
import { encode, encodeInteger, encodeSequence } from '../../src/security/tls/der.ts';
import { overTcp, principal } from '../../test/support/clients/kerberos-client.ts';
import { until } from '../../test/support/until.ts';
import { connectFor } from './kafka/exchange.ts';
import { type BrokerSetup, type CostBroker, type CostRow, SERVED } from './row.ts';

const LOGIN = { username: 'alice', password: 'secret' };
const BROKER: BrokerSetup = { args: ['--kerberos', '--user', `${LOGIN.username}:${LOGIN.password}`] };
const REALM = 'OTTLA.TEST';
const AES256 = ENCRYPTION_TYPES[0]!;

export function keytabOf(principalCount: number): Buffer {
  const key = { type: AES256, version: 1, bytes: Buffer.alloc(AES256.keyBytes) };
  return encodeKeytab(
    Array.from({ length: principalCount }, (_, index) => ({
      ...key,
      principal: principal(`kafka/h${index}@${REALM}`),
    })),
  );
}

/** Without a file, the settings contain the keys. */
export function gssapiSettings(keytabFile?: string): Record<string, string> {
  const keys = keytabFile === undefined ? `ottlaKeyTab="${keytabOf(1).toString('base64')}"` : `keyTab="${keytabFile}"`;
  return {
    'sasl.kerberos.service.name': 'kafka',
    'listener.name.sasl_plaintext.gssapi.sasl.jaas.config': `${LOGIN_MODULE_CLASSES.GSSAPI} required principal="*" ${keys};`,
  };
}

function apRequest(service: string, ticketBytes: number): Buffer {
  const encrypted = encodeFields([AES256.id, 1, encodeBytes(Buffer.alloc(ticketBytes))]);
  return encodeMessage(14, [
    5,
    14,
    encodeFlags(0),
    encodeMessage(1, [5, REALM, encodeName(principal(service)), encrypted]),
  ]);
}

/** Each shape is an AP-REQ of about `size` bytes, with the cause of its ordinary refusal. */
const SHAPES: readonly [shape: string, diagnosis: RegExp, generate: (service: string, size: number) => Buffer][] = [
  ['a large ticket', /cannot be decrypted/, apRequest],
  ['many name components', /32 members/, (_service, size) => apRequest('abcdef/'.repeat(size / 8), 0)],
  [
    'deep nesting',
    /has no length/,
    (_service, size) => encode(0x6e, encodeSequence(Buffer.alloc(size, 'a080', 'hex'))),
  ],
];

async function sendToken(broker: CostBroker, message: Buffer): Promise<void> {
  const connection = await connectFor(broker, 'SaslHandshake');
  await connection.send({ api: 'SaslHandshake', version: 1, body: { mechanism: 'GSSAPI' } });
  await connection.send({
    api: 'SaslAuthenticate',
    version: 2,
    body: { authBytes: contextToken('initiator', message) },
  });
  connection.close();
}

async function sendToKdc(address: string, message: Buffer): Promise<void> {
  const data = encodeSequence(encodeFields({ 1: 1, 2: encodeBytes(message) }));
  const body = encodeFields({
    0: encodeFlags(0),
    2: REALM,
    3: encodeName(principal('kafka/localhost')),
    7: 1,
    8: encodeSequence(encodeInteger(AES256.id)),
  });
  // The KDC closes the connection of a request that is too long.
  await Promise.allSettled([overTcp(address)(encodeMessage(12, { 1: 5, 2: 12, 3: data, 4: body }))]);
}

function rowsOf(entry: 'GSSAPI token' | 'KDC', bytesMax: number): CostRow[] {
  return SHAPES.map(([shape, diagnosis, generate]) => ({
    entry,
    shape,
    broker: BROKER,
    usual: Math.floor(bytesMax / 11),
    pastLimit: bytesMax,
    limit: new RegExp(`${bytesMax} bytes`),
    async run({ broker }, size) {
      const kafka = await connect(`${broker.host}:${broker.port}`, LOGIN);
      // Only the event has the cause. A repeated cause raises the count of its earlier event.
      const denials = () => kafka.events({ kind: 'login-denied' });
      const counts = new Map((await denials()).map(({ id, count }) => [id, count]));
      if (entry === 'KDC') await sendToKdc((await kafka.kdc()).kdcAddress, generate(`krbtgt/${REALM}`, size));
      else await sendToken(broker, generate('kafka/localhost', size));
      const message = await until(
        async () => (await denials()).find(({ id, count }) => counts.get(id) !== count)?.message ?? '',
        (found) => found !== '',
      );
      return diagnosis.test(message) ? SERVED : { kind: 'refused', message };
    },
  }));
}

export const kerberosRows: readonly CostRow[] = [
  ...rowsOf('GSSAPI token', TOKEN_BYTES_MAX),
  ...rowsOf('KDC', KDC_REQUEST_BYTES_MAX),
];
