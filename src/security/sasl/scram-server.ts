/** The server side of SCRAM (RFC 5802), with Kafka's extension for delegation tokens (KIP-48). */
import type { Random } from '../../base/random.ts';
import type { ScramMechanism } from '../../metadata/scram-credential.ts';
import type { SaslExchange, SaslStep } from './mechanism.ts';
import { foreignAuthorizationId, invalidCredentials, quoted, SaslError } from './sasl-error.ts';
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
    const { userName, authorizationId, extensions, nonce: clientNonce, bare } = parseClientFirst(firstMessage);
    if (authorizationId !== '' && authorizationId !== userName) throw foreignAuthorizationId(userName);
    const isToken = extensions.get(TOKEN_EXTENSION)?.toLowerCase() === 'true';
    const findAccount = () => (isToken ? accounts.token(userName) : accounts.user(userName));
    const { credential } = await findAccount();
    const nonce = clientNonce + random.bytes(NONCE_BYTES).toString('hex');
    const serverFirst = formatServerFirst({ nonce, salt: credential.salt, iterations: credential.iterations });

    finish = async (finalMessage) => {
      const { nonce: repeatedNonce, proof, withoutProof } = parseClientFinal(finalMessage);
      // librdkafka before 2.6.1 repeats the client nonce in front of the combined nonce.
      if (!repeatedNonce.endsWith(nonce)) throw new SaslError('the SCRAM client-final message has the wrong nonce');
      const transcript = { clientFirstBare: bare, serverFirst, clientFinalWithoutProof: withoutProof };
      // The account is looked up again, because a re-authentication has no deadline. A client could otherwise delay its
      // final message, and log in long after its credential was changed or deleted.
      const { credential: current, identity } = await findAccount();
      if (!isClientProofValid(mechanism, { storedKey: current.storedKey, proof }, transcript)) {
        throw invalidCredentials(`wrong password for ${isToken ? 'delegation token' : 'user'} ${quoted(userName)}`);
      }
      const serverFinal = formatServerFinal(serverSignature(mechanism, credential.serverKey, transcript));
      return { challenge: Buffer.from(serverFinal), identity };
    };
    return { challenge: Buffer.from(serverFirst) };
  };

  return (message) => (finish ?? start)(message);
}
