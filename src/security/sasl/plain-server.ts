/** The server side of PLAIN (RFC 4616). The only message is `authorization id NUL user name NUL password`. */
import { type Identity, NO_CHALLENGE, type SaslExchange } from './mechanism.ts';
import { foreignAuthorizationId, invalidCredentials, loggedName, SaslError } from './sasl-error.ts';
import { isSameSecret } from './scram-keys.ts';

export function plainExchange(passwords: ReadonlyMap<string, string>): SaslExchange {
  return (message) => {
    const parts = message.toString().split('\0', 4);
    if (parts.length !== 3) throw new SaslError('the PLAIN message is malformed');
    const [authorizationId = '', userName = '', password = ''] = parts;
    if (userName === '' || password === '') throw new SaslError('the user name or the password is empty');
    const identity = plainIdentity(passwords, { userName, password });
    if (authorizationId !== '' && authorizationId !== userName) throw foreignAuthorizationId(userName);
    return { challenge: NO_CHALLENGE, identity };
  };
}

/** Throws SaslError unless the password is the user's. */
export function plainIdentity(
  passwords: ReadonlyMap<string, string>,
  { userName, password }: { readonly userName: string; readonly password: string },
): Identity {
  const expected = passwords.get(userName);
  // The comparison also runs for an unknown user, so that the response time does not reveal which users exist.
  const isMatch = isSameSecret(password, expected ?? '');
  if (expected === undefined) throw invalidCredentials(`unknown user ${loggedName(userName)}`, userName);
  if (!isMatch) throw invalidCredentials(`wrong password for user ${loggedName(userName)}`, userName);
  return { principal: `User:${userName}` };
}
