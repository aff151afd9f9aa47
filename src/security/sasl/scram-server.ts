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
    const { credential, identity } = await (isToken ? accounts.token(userName) : accounts.user(userName));
    const nonce = clientNonce + random.bytes(NONCE_BYTES).toString('hex');
    const serverFirst = formatServerFirst({ nonce, salt: credential.salt, iterations: credential.iterations });

    finish = (finalMessage) => {
      const { nonce: repeatedNonce, proof, withoutProof } = parseClientFinal(finalMessage);
      // librdkafka before 2.6.1 puts its own nonce in front a second time.
      if (!repeatedNonce.endsWith(nonce)) throw new SaslError('the SCRAM client-final message has the wrong nonce');
      const transcript = { clientFirstBare: bare, serverFirst, clientFinalWithoutProof: withoutProof };
      if (!isClientProofValid(mechanism, { storedKey: credential.storedKey, proof }, transcript)) {
        throw invalidCredentials(`wrong password for ${isToken ? 'delegation token' : 'user'} ${quoted(userName)}`);
      }
      const serverFinal = formatServerFinal(serverSignature(mechanism, credential.serverKey, transcript));
      return { challenge: Buffer.from(serverFinal), identity };
    };
    return { challenge: Buffer.from(serverFirst) };
  };

  return (message) => (finish ?? start)(message);
}
