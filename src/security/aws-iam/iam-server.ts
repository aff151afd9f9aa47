/**
 * The server side of Amazon MSK's IAM login, as AWS_MSK_IAM and as an OAUTHBEARER token. The access key id is the user
 * name, and the session ends when the signature expires. A client gets the same refusal for every cause.
 */
import type { Random } from '../../base/random.ts';
import type { SaslExchange } from '../sasl/mechanism.ts';
import { TokenError, type TokenValidator } from '../sasl/oauthbearer-server.ts';
import { SaslError } from '../sasl/sasl-error.ts';
import { admit, type IamRules } from './admission.ts';
import { type AccessKeys, verifyRequest } from './signature.ts';
import { MESSAGE_VERSION, malformed, parseIamMessage, parseIamToken } from './signed-request.ts';

export function iamExchange(keys: AccessKeys, rules: IamRules, random: Random): SaslExchange {
  return (message) => {
    const requestId = random
      .bytes(16)
      .toString('hex')
      .replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
    try {
      const { subject, expiresAtMs } = admit(verifyRequest(parseIamMessage(message), keys, rules.clock.nowMs()), rules);
      return {
        challenge: Buffer.from(JSON.stringify({ version: MESSAGE_VERSION, 'request-id': requestId })),
        identity: { principal: `User:${subject}`, expiresAtMs },
      };
    } catch (error) {
      throw error instanceof SaslError ? new SaslError(error.message, `[${requestId}]: Access denied`) : error;
    }
  };
}

export function iamTokenValidator(keys: AccessKeys, rules: IamRules): TokenValidator {
  return (token) => {
    try {
      const request = parseIamToken(token);
      const valid = verifyRequest(request, keys, rules.clock.nowMs());
      if (request.host === `kafka.${valid.region}.amazonaws.com`) return admit(valid, rules);
      throw malformed('its host is not kafka.REGION.amazonaws.com for the region of its X-Amz-Credential');
    } catch (error) {
      throw error instanceof SaslError ? new TokenError(error.message) : error;
    }
  };
}
