/**
 * Finds the SCRAM credential of a user or a delegation token. A user is looked up in this order:
 *
 * 1. the metadata image;
 * 2. the `user_<name>` options of the login module;
 * 3. the credentials from `format --add-scram`, but only until the node has committed metadata. Controllers need these
 *    credentials to log in to each other before they can commit anything. Records that have not been replayed yet may
 *    have changed or deleted the user, so a session that uses such a credential ends if the credential turns out to be
 *    missing from the metadata image.
 */

import type { Clock } from '../../base/clock.ts';
import { evictOldest } from '../../base/evict-oldest.ts';
import type { Random } from '../../base/random.ts';
import { METADATA_VERSION } from '../../metadata/features.ts';
import { type MetadataImage, scramKey } from '../../metadata/metadata-image.ts';
import { newScramSalt, type ScramMechanism } from '../../metadata/scram-credential.ts';
import type { UserScramCredentialRecord } from '../../wire/schema/user-scram-credential-record.ts';
import type { Identity } from './mechanism.ts';
import { invalidCredentials, loggedName } from './sasl-error.ts';
import { deriveScramKeys } from './scram-keys.ts';
import type { TokenLookup } from './token-lookup.ts';

export type ScramCredential = Pick<UserScramCredentialRecord, 'salt' | 'iterations' | 'storedKey' | 'serverKey'>;

export interface ScramAccount {
  readonly credential: ScramCredential;
  readonly identity: Identity;
}

export interface ScramSources {
  readonly image: () => Pick<MetadataImage, 'features' | 'scramCredentials'>;
  readonly bootstrapCredentials: () => readonly UserScramCredentialRecord[];
  readonly tokens: TokenLookup;
  readonly clock: Clock;
  readonly random: Random;
}

const DERIVED_CREDENTIALS_MAX = 10_000;

export class ScramAccounts {
  readonly #mechanism: ScramMechanism;
  readonly #passwords: ReadonlyMap<string, string>;
  readonly #sources: ScramSources;
  /**
   * The credentials that were derived from passwords. Each is derived at its first login and then cached, so that a
   * client cannot make the broker repeat the expensive derivation.
   */
  readonly #derived = new Map<string, { readonly password: string; readonly credential: Promise<ScramCredential> }>();

  constructor(mechanism: ScramMechanism, passwords: ReadonlyMap<string, string>, sources: ScramSources) {
    this.#mechanism = mechanism;
    this.#passwords = passwords;
    this.#sources = sources;
  }

  /** Rejects with SaslError if there is no such user. */
  async user(name: string): Promise<ScramAccount> {
    const identity = { principal: `User:${name}` };
    const stored = this.stored(name);
    if (stored !== undefined) return { credential: stored, identity };
    const password = this.#passwords.get(name);
    if (password !== undefined) return { credential: await this.#derive(`user ${name}`, password), identity };
    const bootstrap = this.#hasMetadata() ? [] : this.#sources.bootstrapCredentials();
    const credential = bootstrap.findLast((each) => each.name === name && each.mechanism === this.#mechanism.type);
    if (credential === undefined) throw invalidCredentials(`unknown user ${loggedName(name)}`, name);
    const isRevoked = (): boolean =>
      this.#hasMetadata() && this.stored(name)?.storedKey.equals(credential.storedKey) !== true;
    return { credential, identity: { ...identity, isRevoked } };
  }

  /** Rejects with SaslError if there is no such token, or if it has expired. */
  async token(tokenId: string): Promise<ScramAccount> {
    const token = this.#sources.tokens(tokenId);
    if (token === null) throw invalidCredentials(`unknown delegation token ${loggedName(tokenId)}`);
    const { owner, password, expiresAtMs } = token;
    if (expiresAtMs < this.#sources.clock.nowMs()) {
      throw invalidCredentials(`the delegation token ${loggedName(tokenId)} has expired`);
    }
    const credential = await this.#derive(`token ${tokenId}`, password);
    return { credential, identity: { principal: owner, isToken: true, expiresAtMs } };
  }

  /** Returns the credential that the metadata image has for a user. */
  stored(name: string): ScramCredential | undefined {
    return this.#sources.image().scramCredentials.get(scramKey(this.#mechanism.type, name));
  }

  #hasMetadata(): boolean {
    return this.#sources.image().features.has(METADATA_VERSION);
  }

  #derive(key: string, password: string): Promise<ScramCredential> {
    const known = this.#derived.get(key);
    if (known?.password === password) return known.credential;
    evictOldest(this.#derived, DERIVED_CREDENTIALS_MAX - 1);
    const parameters = { salt: newScramSalt(this.#sources.random), iterations: this.#mechanism.iterationsMin };
    const credential = deriveScramKeys(this.#mechanism, password, parameters).then(({ storedKey, serverKey }) => ({
      ...parameters,
      storedKey,
      serverKey,
    }));
    this.#derived.set(key, { password, credential });
    return credential;
  }
}
