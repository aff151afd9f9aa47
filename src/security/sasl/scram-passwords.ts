/** Checks a plain password against a user's SCRAM credential, for HTTP Basic authentication. */
import type { ScramMechanism } from '../../metadata/scram-credential.ts';
import type { PasswordCheck } from './mechanism.ts';
import { invalidCredentials, loggedName } from './sasl-error.ts';
import type { ScramAccounts } from './scram-accounts.ts';
import { deriveScramKeys, isSameSecret } from './scram-keys.ts';

export function scramPasswordCheck(mechanism: ScramMechanism, accounts: ScramAccounts): PasswordCheck {
  return async ({ userName, password }) => {
    const stored = accounts.stored(userName);
    const { credential, identity } = await accounts.user(userName).catch(async (error: unknown) => {
      // The derivation also runs for an unknown user, so that the response time does not reveal which users exist.
      await deriveScramKeys(mechanism, password, { salt: Buffer.from(userName), iterations: mechanism.iterationsMin });
      throw error;
    });
    const { storedKey } = await deriveScramKeys(mechanism, password, credential);
    if (!isSameSecret(storedKey, credential.storedKey)) {
      throw invalidCredentials(`wrong password for user ${loggedName(userName)}`, userName);
    }
    return { ...identity, isRevoked: () => accounts.stored(userName) !== stored || identity.isRevoked?.() === true };
  };
}
