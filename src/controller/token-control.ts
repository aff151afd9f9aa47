/**
 * Stores delegation tokens in the metadata log (KIP-48). A token expires unless it is renewed, and no renewal extends
 * it beyond its maximum timestamp. The controller never sees the secret key.
 */
import type { Steps } from '../base/steps.ts';
import { type SnapshotRegistry, TimelineMap } from '../base/timeline-map.ts';
import { allows } from '../metadata/features.ts';
import type { ErrorName } from '../wire/errors.ts';
import { type DelegationTokenRecord, delegationTokenRecord } from '../wire/schema/delegation-token-record.ts';
import { removeDelegationTokenRecord } from '../wire/schema/remove-delegation-token-record.ts';
import { type ControlRecord, type ControlResult, newControlRecord, RECORDS_PER_BATCH_MAX } from './control-record.ts';
import type { FeatureControl } from './feature-control.ts';

export interface NewToken extends Pick<DelegationTokenRecord, 'owner' | 'requester' | 'renewers'> {
  readonly maxLifetimeMs: number;
  readonly renewPeriodMs: number;
}

export interface TokenExpiryChange {
  /**
   * Selects the token to change. A predicate is used instead of a token id because clients identify a token by its
   * HMAC, which the controller does not store.
   */
  readonly isToken: (token: DelegationTokenRecord) => boolean;
  readonly principal: string;
  /** The time from now until the token expires. A negative period removes the token immediately. */
  readonly periodMs: number;
  /**
   * True for RenewDelegationToken, and false for ExpireDelegationToken. As in Kafka, the two APIs return different
   * errors if the token has expired and also belongs to another user. RenewDelegationToken returns
   * DELEGATION_TOKEN_EXPIRED, and ExpireDelegationToken returns DELEGATION_TOKEN_OWNER_MISMATCH.
   */
  readonly isRenewal: boolean;
}

/** The token after the command, or the error that prevented the change. */
export type TokenResult = DelegationTokenRecord | ErrorName;

const TOKENS_PER_STEP = 256;

export class TokenControl {
  readonly #features: FeatureControl;
  /** The tokens, keyed by token id. */
  readonly #tokens: TimelineMap<string, DelegationTokenRecord>;

  constructor({ registry, features }: { readonly registry: SnapshotRegistry; readonly features: FeatureControl }) {
    this.#features = features;
    this.#tokens = new TimelineMap(registry);
  }

  create(command: NewToken & { readonly tokenId: string; readonly nowMs: number }): ControlResult<TokenResult> {
    if (!allows.delegationTokens(this.#features.metadataVersion)) return refused('UNSUPPORTED_VERSION');
    const { owner, requester, renewers, tokenId, nowMs } = command;
    const maxTimestamp = Math.min(nowMs + command.maxLifetimeMs, Number.MAX_SAFE_INTEGER);
    const expirationTimestamp = Math.min(nowMs + command.renewPeriodMs, maxTimestamp);
    return stored({ owner, requester, renewers, issueTimestamp: nowMs, maxTimestamp, expirationTimestamp, tokenId });
  }

  *changeExpiry(command: TokenExpiryChange & { readonly nowMs: number }): Steps<ControlResult<TokenResult>> {
    if (!allows.delegationTokens(this.#features.metadataVersion)) return refused('UNSUPPORTED_VERSION');
    const { principal, periodMs, nowMs } = command;
    const token = yield* this.#find(command.isToken);
    if (token === null) return refused('DELEGATION_TOKEN_NOT_FOUND');
    if (command.isRenewal && hasExpired(token, nowMs)) return refused('DELEGATION_TOKEN_EXPIRED');
    // As in Kafka, only the token's owner and its renewers may change it. There is no exception for super users, or for
    // the user who requested the token on the owner's behalf.
    if (token.owner !== principal && !token.renewers.includes(principal)) {
      return refused('DELEGATION_TOKEN_OWNER_MISMATCH');
    }
    if (periodMs < 0) {
      return { records: [removal(token)], response: { ...token, expirationTimestamp: nowMs }, append: 'atomic' };
    }
    if (hasExpired(token, nowMs)) return refused('DELEGATION_TOKEN_EXPIRED');
    return stored({ ...token, expirationTimestamp: Math.min(nowMs + periodMs, token.maxTimestamp) });
  }

  /** Removes one batch of expired tokens. The response is true if there may be more. */
  removeExpired(nowMs: number): ControlResult<boolean> {
    const records: ControlRecord[] = [];
    for (const token of this.#tokens.values()) {
      if (hasExpired(token, nowMs)) records.push(removal(token));
      if (records.length === RECORDS_PER_BATCH_MAX) return { records, response: true, append: 'batches' };
    }
    return { records, response: false, append: 'batches' };
  }

  /** Moves every token's timestamps into the past, for the control API. Tokens that expire as a result are removed. */
  age({ durationMs, nowMs }: { readonly durationMs: number; readonly nowMs: number }): ControlResult<null> {
    const records = [...this.#tokens.values()].flatMap((token) => {
      const aged = {
        ...token,
        issueTimestamp: token.issueTimestamp - durationMs,
        maxTimestamp: token.maxTimestamp - durationMs,
        expirationTimestamp: token.expirationTimestamp - durationMs,
      };
      return hasExpired(aged, nowMs) ? [removal(token)] : stored(aged).records;
    });
    return { records, response: null, append: 'batches' };
  }

  *#find(isToken: TokenExpiryChange['isToken']): Steps<DelegationTokenRecord | null> {
    let count = 0;
    for (const token of this.#tokens.values()) {
      if (isToken(token)) return token;
      if (++count % TOKENS_PER_STEP === 0) yield;
    }
    return null;
  }

  replay(record: DelegationTokenRecord): void {
    this.#tokens.set(record.tokenId, record);
  }

  replayRemoval(tokenId: string): void {
    this.#tokens.delete(tokenId);
  }
}

function hasExpired({ expirationTimestamp, maxTimestamp }: DelegationTokenRecord, nowMs: number): boolean {
  return Math.min(expirationTimestamp, maxTimestamp) < nowMs;
}

function stored(token: DelegationTokenRecord): ControlResult<TokenResult> {
  return { records: [newControlRecord(delegationTokenRecord, 0, token)], response: token, append: 'atomic' };
}

function removal({ tokenId }: DelegationTokenRecord): ControlRecord {
  return newControlRecord(removeDelegationTokenRecord, 0, { tokenId });
}

function refused(error: ErrorName): ControlResult<TokenResult> {
  return { records: [], response: error, append: 'atomic' };
}
