/** The client side of OAUTHBEARER (RFC 7628), with the extensions of KIP-342. */
import { SaslError } from '../sasl-error.ts';
import type { SaslLogin } from './sasl-login.ts';

/** Returns a token that has not expired. Rejects with SaslError. */
export type BearerTokens = () => Promise<string>;

const SEPARATOR = '\x01';

export function bearerLogin(tokens: BearerTokens, extensions: ReadonlyMap<string, string>): SaslLogin {
  return {
    mechanism: 'OAUTHBEARER',
    tokens,
    async authenticate(send) {
      const pairs = [`auth=Bearer ${await tokens()}`, ...[...extensions].map(([key, value]) => `${key}=${value}`)];
      const challenge = await send(Buffer.from(['n,,', ...pairs, '', ''].join(SEPARATOR)));
      if (challenge.length === 0) return;
      // The challenge describes an error. The server fails the exchange once the client has acknowledged it.
      await send(Buffer.from(SEPARATOR));
      throw new SaslError('the server did not accept the bearer token');
    },
  };
}
