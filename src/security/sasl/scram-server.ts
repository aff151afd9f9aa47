/** The server side of SCRAM (RFC 5802), with Kafka's extension for delegation tokens (KIP-48). */
import type { Random } from '../../base/random.ts';
import type { ScramMechanism } from '../../metadata/scram-credential.ts';
import type { SaslExchange, SaslStep } from './mechanism.ts';
import { foreignAuthorizationId, invalidCredentials, loggedName, SaslError } from './sasl-error.ts';
import type { ScramAccounts } from './scram-accounts.ts';
import { isClientProofValid, serverSignature } from './scram-keys.ts';
import {
  formatServerFinal,
  formatServerFirst,
  parseClientFinal,
  parseClientFirst,
  TOKEN_EXTENSION,
} from './scram-messages.ts';

const NONCE_BYTES = 18;

export function scramExchange(mechanism: ScramMechanism, accounts: ScramAccounts, random: Random): SaslExchange {
  let finish: SaslExchange | null = null;

  const start = async (firstMessage: Buffer): Promise<SaslStep> => {
    const {
      gs2Header,
      userName,
      authorizationId,
      extensions,
      nonce: clientNonce,
      bare,
    } = parseClientFirst(firstMessage);
    if (authorizationId !== '' && authorizationId !== userName) throw foreignAuthorizationId(userName);
    const isToken = extensions.get(TOKEN_EXTENSION)?.toLowerCase() === 'true';
    const findAccount = () => (isToken ? accounts.token(userName) : accounts.user(userName));
    const { credential } = await findAccount();
    const nonce = clientNonce + random.bytes(NONCE_BYTES).toString('hex');
    const serverFirst = formatServerFirst({ nonce, salt: credential.salt, iterations: credential.iterations });

    finish = async (finalMessage) => {
      const { gs2Header: repeatedHeader, nonce: finalNonce, proof, withoutProof } = parseClientFinal(finalMessage);
      // The proof covers only this copy of the header, so a difference means that the first message was altered.
      if (repeatedHeader !== gs2Header) {
        throw new SaslError(
          'the channel binding (c=) of the SCRAM client-final message differs from the first message',
        );
      }
      // librdkafka before 2.6.1 repeats the client nonce in front of the combined nonce.
      const repeatsNonce = finalNonce === clientNonce + nonce;
      if (finalNonce !== nonce && !repeatsNonce) {
        throw new SaslError('the SCRAM client-final message has the wrong nonce');
      }
      const transcript = { clientFirstBare: bare, serverFirst, clientFinalWithoutProof: withoutProof };
      // The account is looked up again, because a re-authentication has no deadline. A client could otherwise delay its
      // final message, and log in long after its credential was changed or deleted.
      const { credential: current, identity } = await findAccount();
      if (!isClientProofValid(mechanism, { storedKey: current.storedKey, proof }, transcript)) {
        throw invalidCredentials(
          `wrong password for ${isToken ? 'delegation token' : 'user'} ${loggedName(userName)}`,
          isToken ? undefined : userName,
        );
      }
      const serverFinal = formatServerFinal(serverSignature(mechanism, credential.serverKey, transcript));
      return { challenge: Buffer.from(serverFinal), identity, repeatsNonce };
    };
    return { challenge: Buffer.from(serverFirst) };
  };

  return (message) => (finish ?? start)(message);
}
