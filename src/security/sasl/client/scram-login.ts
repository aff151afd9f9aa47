/** The client side of SCRAM (RFC 5802). The exchange succeeds only if the server proves that it knows the credential. */
import type { Random } from '../../../base/random.ts';
import type { ScramMechanism } from '../../../metadata/scram-credential.ts';
import { SaslError } from '../sasl-error.ts';
import { clientProof, deriveScramKeys, isSameSecret, type ScramKeys, serverSignature } from '../scram-keys.ts';
import {
  formatClientFinal,
  formatClientFinalWithoutProof,
  formatClientFirstBare,
  GS2_HEADER,
  parseServerFinal,
  parseServerFirst,
  type ServerFirst,
  TOKEN_EXTENSION,
} from '../scram-messages.ts';
import type { PasswordCredential, SaslLogin, SendSaslMessage } from './sasl-login.ts';

export interface ScramLoginOptions extends PasswordCredential {
  readonly mechanism: ScramMechanism;
  /** Whether the user name and password are the id and the HMAC of a delegation token. */
  readonly isToken: boolean;
  readonly random: Random;
}

const NONCE_BYTES = 24;

export class ScramLogin implements SaslLogin {
  readonly mechanism: string;
  readonly #options: ScramLoginOptions;
  /**
   * The keys that were derived for the most recent salt and iteration count. One entry is usually enough, because a
   * credential in the metadata log has the same salt on every node.
   */
  #cached: { readonly salt: Buffer; readonly iterations: number; readonly keys: Promise<ScramKeys> } | null = null;

  constructor(options: ScramLoginOptions) {
    this.mechanism = options.mechanism.name;
    this.#options = options;
  }

  async authenticate(send: SendSaslMessage): Promise<void> {
    const { mechanism, userName, isToken, random } = this.#options;
    const nonce = random.bytes(NONCE_BYTES).toString('hex');
    const clientFirstBare = formatClientFirstBare({ userName, nonce }) + (isToken ? `,${TOKEN_EXTENSION}=true` : '');
    const challenge = await send(Buffer.from(GS2_HEADER + clientFirstBare));
    const serverFirst = parseServerFirst(challenge);
    if (!serverFirst.nonce.startsWith(nonce))
      throw new SaslError("the server's SCRAM nonce does not extend the client's");

    const keys = await this.#keys(serverFirst);
    const withoutProof = formatClientFinalWithoutProof(serverFirst.nonce);
    const transcript = { clientFirstBare, serverFirst: challenge.toString(), clientFinalWithoutProof: withoutProof };
    const clientFinal = formatClientFinal({ withoutProof, proof: clientProof(mechanism, keys, transcript) });
    const signature = parseServerFinal(await send(Buffer.from(clientFinal)));
    if (!isSameSecret(signature, serverSignature(mechanism, keys.serverKey, transcript))) {
      throw new SaslError("the server's SCRAM signature is wrong, so the server does not know this user's credential");
    }
  }

  #keys({ salt, iterations }: ServerFirst): Promise<ScramKeys> {
    const { mechanism, password } = this.#options;
    const { iterationsMin, iterationsMax } = mechanism;
    // Too few iterations would make the proof easy to crack, and too many would occupy the thread pool.
    if (iterations < iterationsMin || iterations > iterationsMax) {
      throw new SaslError(
        `the server requires ${iterations} SCRAM iterations, not ${iterationsMin} to ${iterationsMax}`,
      );
    }
    if (this.#cached?.iterations !== iterations || !this.#cached.salt.equals(salt)) {
      this.#cached = { salt, iterations, keys: deriveScramKeys(mechanism, password, { salt, iterations }) };
    }
    return this.#cached.keys;
  }
}
