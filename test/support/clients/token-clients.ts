// Raw clients that log in over SASL_PLAINTEXT with a password or a delegation token, and the requests that manage tokens.

import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import { passwordOf, type Settings, saslSettings } from '../clusters/secured.ts';
import { errorOf, PlainClient } from './plain-client.ts';
import type { Body } from './raw-client.ts';

export const SCRAM_MECHANISMS = ['SCRAM-SHA-256', 'SCRAM-SHA-512'] as const;
export const TOKEN_SECRET_KEY = 'key-of-all-tokens';

/** SASL on the listener named PLAINTEXT. The controller listener stays open, so its clients are super users. */
export const TOKEN_SETTINGS: Readonly<Settings> = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'inter.broker.listener.name': 'PLAINTEXT',
  ...saslSettings(['PLAINTEXT']),
  'connection.failed.authentication.delay.ms': '0',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:node;User:admin;User:ANONYMOUS',
  'delegation.token.secret.key': TOKEN_SECRET_KEY,
};

export interface Token {
  readonly tokenId: string;
  readonly hmac: Buffer;
}

export const user = (principalName: string) => ({ principalType: 'User', principalName });

/** Rejects with the name of the error if the login fails. */
export async function logIn(address: string, name: string, password = passwordOf(name)): Promise<PlainClient> {
  const client = await handshake(address, 'PLAIN');
  await authenticate(client, `\0${name}\0${password}`);
  return client;
}

/** SCRAM is written out here, so that the test does not depend on the broker's own implementation. */
export async function logInWithToken(
  address: string,
  { tokenId, hmac }: Token,
  mechanism: (typeof SCRAM_MECHANISMS)[number] = 'SCRAM-SHA-256',
  extensions = ',tokenauth=true',
): Promise<PlainClient> {
  const client = await handshake(address, mechanism);
  const [hash, bytes] = mechanism === 'SCRAM-SHA-256' ? (['sha256', 32] as const) : (['sha512', 64] as const);
  const bare = `n=${tokenId},r=nonce${extensions}`;
  const serverFirst = await authenticate(client, `n,,${bare}`);
  const [nonce, salt, iterations] = serverFirst.split(',').map((attribute) => attribute.slice(2));
  const salted = pbkdf2Sync(hmac.toString('base64'), Buffer.from(salt!, 'base64'), Number(iterations), bytes, hash);
  const clientKey = createHmac(hash, salted).update('Client Key').digest();
  const withoutProof = `c=biws,r=${nonce}`;
  const storedKey = createHash(hash).update(clientKey).digest();
  const signature = createHmac(hash, storedKey).update(`${bare},${serverFirst},${withoutProof}`).digest();
  const proof = Buffer.from(clientKey.map((byte, index) => byte ^ signature[index]!));
  await authenticate(client, `${withoutProof},p=${proof.toString('base64')}`);
  return client;
}

async function handshake(address: string, mechanism: string): Promise<PlainClient> {
  const client = await PlainClient.open(address);
  await client.send('SaslHandshake', 1, { mechanism });
  return client;
}

async function authenticate(client: PlainClient, message: string): Promise<string> {
  const response = await client.send('SaslAuthenticate', 2, { authBytes: Buffer.from(message) });
  if (errorOf(response) === 'NONE') return String(response['authBytes']);
  client.close();
  throw new Error(`${errorOf(response)}: ${response['errorMessage']}`);
}

export async function createToken(client: PlainClient, body: Body = {}, version = 3): Promise<Body & Token> {
  return (await client.send('CreateDelegationToken', version, { maxLifetimeMs: -1, ...body })) as Body & Token;
}

export function renewToken(client: PlainClient, { hmac }: Token, renewPeriodMs = -1): Promise<Body> {
  return client.send('RenewDelegationToken', 2, { hmac, renewPeriodMs });
}

export function expireToken(client: PlainClient, { hmac }: Token, expiryTimePeriodMs = -1): Promise<Body> {
  return client.send('ExpireDelegationToken', 2, { hmac, expiryTimePeriodMs });
}

export async function describeTokens(client: PlainClient, owners: readonly string[] | null = null, version = 3) {
  const response = await client.send('DescribeDelegationToken', version, { owners: owners?.map(user) ?? null });
  if (errorOf(response) !== 'NONE') throw new Error(errorOf(response));
  return response['tokens'] as (Body & Token)[];
}
