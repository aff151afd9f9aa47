// A client that takes SASL one step at a time, and the settings of a broker for it.

import { createHash, createHmac, pbkdf2Sync } from 'node:crypto';
import { onTestFinished } from 'vitest';
import { Broker, type BrokerOptions } from '../../../../src/index.ts';
import { LOGIN_MODULE_CLASSES, type ServerMechanismName } from '../../../../src/security/sasl/jaas.ts';
import { type Body, RawConnection, type RawRequest } from '../../../support/clients/raw-client.ts';

export type Settings = Record<string, string>;

/** The `sasl.jaas.config` of the listener CLIENTS. */
export function moduleSetting(mechanism: ServerMechanismName, options = ''): Settings {
  const name = `listener.name.clients.${mechanism.toLowerCase()}.sasl.jaas.config`;
  return { [name]: `${LOGIN_MODULE_CLASSES[mechanism]} required ${options};` };
}

export const PLAIN_SETTINGS: Readonly<Settings> = {
  'sasl.enabled.mechanisms': 'PLAIN',
  ...moduleSetting('PLAIN', 'user_alice="alice-secret" user_bob="bob-secret"'),
};

/** Starts a broker whose first listener, CLIENTS, uses SASL_PLAINTEXT. */
export async function startSaslBroker(settings: Settings, options: BrokerOptions = {}) {
  const lines: string[] = [];
  const log = (message: string, fields?: object) => void lines.push(`${message} ${JSON.stringify(fields ?? {})}`);
  const broker = await Broker.start({
    ephemeral: !('dataDir' in options),
    logger: { debug: log, info: log, warn: log, error: log },
    config: {
      listeners: 'CLIENTS://127.0.0.1:0,INTERNAL://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
      'listener.security.protocol.map': 'CLIENTS:SASL_PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT',
      'inter.broker.listener.name': 'INTERNAL',
      'connection.failed.authentication.delay.ms': '1',
      ...settings,
    },
    ...options,
  });
  const port = Number(broker.bootstrapServers.split(':').at(-1));
  return { broker, lines, port, connect: () => SaslClient.open(port) };
}

export type SaslBroker = Awaited<ReturnType<typeof startSaslBroker>>;

export const handshake = (mechanism: string, version = 1): RawRequest => ({
  api: 'SaslHandshake',
  version,
  body: { mechanism },
});

export const authenticate = (message: string, version = 2): RawRequest => ({
  api: 'SaslAuthenticate',
  version,
  body: { authBytes: Buffer.from(message) },
});

export const METADATA: RawRequest = { api: 'Metadata', version: 13, body: { topics: null } };

export const plainMessage = (user: string, password = `${user}-secret`): string => `\0${user}\0${password}`;
export const bearerMessage = (token: string): string => `n,,\x01auth=Bearer ${token}\x01\x01`;

export function unsecuredToken(claims: object): string {
  const part = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
  return `${part({ alg: 'none' })}.${part(claims)}.`;
}

export class SaslClient {
  readonly #connection: RawConnection;

  private constructor(connection: RawConnection) {
    this.#connection = connection;
  }

  static async open(port: number): Promise<SaslClient> {
    const connection = await RawConnection.open({ host: '127.0.0.1', port });
    onTestFinished(() => connection.close());
    return new SaslClient(connection);
  }

  /** Returns null if the broker closes the connection instead of responding. */
  async send(request: RawRequest): Promise<Body | null> {
    const answer = await this.#connection.send(request);
    if (answer.kind === 'answer') return answer.body;
    if (answer.kind === 'closed') return null;
    throw new Error(`${request.api}: ${answer.kind}`);
  }

  async isServed(): Promise<boolean> {
    return (await this.send(METADATA))?.['errorCode'] === 0;
  }

  close(): void {
    this.#connection.close();
  }

  /** Each login returns the last response. */
  async plain(user: string, password?: string): Promise<Body | null> {
    await this.send(handshake('PLAIN'));
    return await this.send(authenticate(plainMessage(user, password)));
  }

  async bearer(token: string): Promise<Body | null> {
    await this.send(handshake('OAUTHBEARER'));
    return await this.send(authenticate(bearerMessage(token)));
  }

  /** This shares no code with the broker, so that a mistake cannot cancel out. */
  async scram(
    bits: 256 | 512,
    user: string,
    password: string,
    {
      extensions = '',
      header = 'n,,',
      binding = 'n,,',
      nonceOf = (nonce: string) => nonce,
      beforeFinal = async (): Promise<void> => {},
    } = {},
  ): Promise<Body | null> {
    const hash = `sha${bits}`;
    await this.send(handshake(`SCRAM-SHA-${bits}`));
    const bare = `n=${user},r=abc${extensions}`;
    const first = await this.send(authenticate(header + bare));
    if (first?.['errorCode'] !== 0) return first;
    const serverFirst = String(first['authBytes']);
    const [, nonce = '', salt = '', iterations] = /^r=(abc.+),s=(.+),i=(\d+)$/.exec(serverFirst) ?? [];
    const salted = pbkdf2Sync(password, Buffer.from(salt, 'base64'), Number(iterations), bits / 8, hash);
    const hmac = (key: Buffer, text: string): Buffer => createHmac(hash, key).update(text).digest();
    const withoutProof = `c=${Buffer.from(binding).toString('base64')},r=${nonceOf(nonce)}`;
    const signed = `${bare},${serverFirst},${withoutProof}`;
    const clientKey = hmac(salted, 'Client Key');
    const signature = hmac(createHash(hash).update(clientKey).digest(), signed);
    const proof = Buffer.from(clientKey.map((byte, index) => byte ^ signature[index]!)).toString('base64');
    await beforeFinal();
    const last = await this.send(authenticate(`${withoutProof},p=${proof}`));
    const expected = `v=${hmac(hmac(salted, 'Server Key'), signed).toString('base64')}`;
    if (last?.['errorCode'] === 0 && String(last['authBytes']) !== expected) throw new Error('wrong server signature');
    return last;
  }
}
