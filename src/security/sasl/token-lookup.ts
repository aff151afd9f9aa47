/** What SCRAM needs to log a client in with a delegation token (KIP-48). SCRAM derives and caches the keys itself. */
export interface TokenLogin {
  /** The principal that the client acts as, such as `User:alice`. */
  readonly owner: string;
  /** The token's HMAC in Base64. */
  readonly password: string;
  /** The wall-clock time after which a login fails and an open session ends. */
  readonly expiresAtMs: number;
}

/** Returns null if there is no such token, or if tokens are disabled. */
export type TokenLookup = (tokenId: string) => TokenLogin | null;
