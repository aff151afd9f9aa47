import { expect, it } from 'vitest';
import { TokenIssuer } from '../../src/security/oidc/token-issuer.ts';
import { OAuthError, parseTokenRequest } from '../../src/security/oidc/token-request.ts';
import { TokenError } from '../../src/security/sasl/oauthbearer-server.ts';
import { SaslError } from '../../src/security/sasl/sasl-error.ts';
import { mutateBytes } from './mutation.ts';
import { SeededRandom } from './seeded-random.ts';

const clock = { nowMs: () => 0, monotonicMs: () => 0 };
const issuer = new TokenIssuer(Buffer.alloc(32).toString('base64'), new Map([['alice', 's+/=']]), clock);

it('refuses every altered token', () => {
  const random = new SeededRandom(1);
  const token = issuer.issue({ iss: 'issuer', sub: 'alice', aud: 'kafka', scope: undefined }, 60);
  expect(issuer.validate(token).subject).toBe('alice');
  for (let round = 0; round < 3000; round++) {
    const altered = mutateBytes(Buffer.from(token), Buffer.from(token), random).toString();
    if (altered !== token) expect(() => issuer.validate(altered)).toThrow(TokenError);
  }
});

it('grants an altered request for a token, or refuses it with a known error', () => {
  const random = new SeededRandom(2);
  const altered = (text: string) =>
    random.oneIn(2) ? Buffer.from(text) : mutateBytes(Buffer.from(text), Buffer.from('&scope=%ff:%'), random);
  const outcomes = new Set<unknown>();
  for (let round = 0; round < 5000; round++) {
    const header = random.oneIn(2) ? `Basic ${altered('alice:s%2B%2F%3D').toString('base64')}` : undefined;
    const body = altered(`grant_type=client_credentials${header ? '' : '&client_id=alice&client_secret=s%2B/='}`);
    try {
      outcomes.add(issuer.authenticate(parseTokenRequest(body, header).readings));
    } catch (error) {
      outcomes.add((error as Error).constructor);
    }
  }
  expect(outcomes).toEqual(new Set(['alice', OAuthError, SaslError]));
});
