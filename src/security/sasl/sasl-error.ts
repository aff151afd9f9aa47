import { shortened } from '../../base/phrases.ts';
import { printable } from '../../base/printable.ts';

const NAME_LENGTH_MAX = 200;

/** A SASL exchange failed. The message is for the log, and never contains a secret or a whole SASL message. */
export class SaslError extends Error {
  override name = 'SaslError';
  /** The error message that is sent to the client. It may contain less detail than the logged message. */
  readonly clientMessage: string;
  /** The name for which the credentials were wrong. */
  user?: string | undefined;

  constructor(message: string, clientMessage = `Authentication failed: ${message}.`) {
    super(message);
    this.clientMessage = clientMessage;
  }
}

/** The client gets the same text for every cause, so that the text does not reveal which users exist. */
export function invalidCredentials(cause: string, user?: string): SaslError {
  return Object.assign(new SaslError(cause, 'Authentication failed: the user name or the password is wrong.'), {
    user,
  });
}

export function foreignAuthorizationId(userName: string): SaslError {
  return new SaslError(`the authorization id differs from the user name ${loggedName(userName)}`);
}

/** Quotes a name that a client chose, for a log line. */
export function loggedName(name: string): string {
  return printable(JSON.stringify(shortened(name, NAME_LENGTH_MAX)));
}
