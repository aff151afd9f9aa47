import { DerError } from '../tls/der.ts';

/** The error codes of RFC 4120, section 7.5.9. */
export const KERBEROS_ERRORS = {
  C_PRINCIPAL_UNKNOWN: 6,
  S_PRINCIPAL_UNKNOWN: 7,
  CANNOT_POSTDATE: 10,
  NEVER_VALID: 11,
  BADOPTION: 13,
  ETYPE_NOSUPP: 14,
  PADATA_TYPE_NOSUPP: 16,
  PREAUTH_FAILED: 24,
  PREAUTH_REQUIRED: 25,
  BAD_INTEGRITY: 31,
  TKT_EXPIRED: 32,
  TKT_NYV: 33,
  REPEAT: 34,
  NOT_US: 35,
  BADMATCH: 36,
  SKEW: 37,
  MODIFIED: 41,
  BADKEYVER: 44,
  NOKEY: 45,
  INAPP_CKSUM: 50,
  GENERIC: 60,
  FIELD_TOOLONG: 61,
} as const;

/** A Kerberos message was refused. The text is a clause for an event, and never contains a secret. */
export class Refusal extends Error {
  override name = 'Refusal';
  readonly reason: keyof typeof KERBEROS_ERRORS;
  /** The `e-data` of a KDC's error. */
  readonly data: Buffer | undefined;

  constructor(reason: Refusal['reason'], message: string, data?: Buffer) {
    super(message);
    this.reason = reason;
    this.data = data;
  }
}

/** Rethrows an error that bad input cannot have caused. */
export function asRefusal(error: unknown): Refusal {
  if (error instanceof Refusal) return error;
  if (error instanceof DerError) return new Refusal('GENERIC', `the Kerberos message is malformed: ${error.message}`);
  throw error;
}
