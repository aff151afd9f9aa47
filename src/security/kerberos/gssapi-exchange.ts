/**
 * The server's side of SASL GSSAPI (RFC 4752).
 *
 *     client: AP-REQ
 *     server: AP-REP, and the client sends an empty message (only for mutual authentication)
 *     server: a signed offer of security layers, which has only "none"
 *     client: its signed choice, and an authorization id
 */
import type { Clock } from '../../base/clock.ts';
import type { Random } from '../../base/random.ts';
import { NO_CHALLENGE, type SaslExchange, type SaslStep } from '../sasl/mechanism.ts';
import { SaslError } from '../sasl/sasl-error.ts';
import { type ApRequest, encodeApReply, verifyApRequest } from './ap-request.ts';
import { type EncryptionType, Usage } from './encryption.ts';
import { contextToken, readContextToken, unwrap, wrap } from './gss-tokens.ts';
import type { LocalNamer } from './local-names.ts';
import { loggedPrincipal } from './principal.ts';
import { asRefusal, Refusal } from './refusal.ts';
import type { ReplayCache } from './replay-cache.ts';
import type { KeyLookup } from './ticket.ts';

export interface Acceptor {
  readonly keysOf: KeyLookup;
  readonly localName: LocalNamer;
  readonly replays: ReplayCache;
  readonly skewMs: number;
  readonly permittedTypes: readonly EncryptionType[];
  readonly clock: Clock;
  readonly random: Random;
}

/** Active Directory's tickets list a user's groups, and reach 64 KiB. A delegated ticket can double that. */
export const TOKEN_BYTES_MAX = 128 * 1024;
const CLIENT_MESSAGE =
  'Authentication failed during authentication due to invalid credentials with SASL mechanism GSSAPI';
const GSS_CHECKSUM = 0x8003;
const CHANNEL_BINDING_BYTES = 16;
const GSS_FLAGS_OFFSET = 4 + CHANNEL_BINDING_BYTES;
const GSS_MUTUAL_FLAG = 2;
const NO_SECURITY_LAYER = 1;

export function gssapiExchange(acceptor: Acceptor): SaslExchange {
  let steps: Generator<SaslStep, SaslStep, Buffer> | undefined;
  return (message) => {
    try {
      if (message.length > TOKEN_BYTES_MAX)
        throw new Refusal('FIELD_TOOLONG', `the token is longer than ${TOKEN_BYTES_MAX} bytes`);
      steps ??= accept(acceptor, message);
      return steps.next(message).value;
    } catch (error) {
      throw new SaslError(asRefusal(error).message, CLIENT_MESSAGE);
    }
  };
}

function* accept(
  { keysOf, localName, replays, skewMs, permittedTypes, clock, random }: Acceptor,
  token: Buffer,
): Generator<SaslStep, SaslStep, Buffer> {
  const window = { nowMs: clock.nowMs(), skewMs };
  const request = verifyApRequest(readContextToken('initiator', token), keysOf, Usage.AUTHENTICATOR, window);
  const isMutual = (gssFlagsOf(request) & GSS_MUTUAL_FLAG) !== 0 || request.requiresReply;
  checkKeyTypes(request, permittedTypes);
  replays.admit(request, window);
  const principal = `User:${localName(request.ticket.client)}`;
  if (isMutual) {
    const acknowledgement = yield { challenge: contextToken('acceptor', encodeApReply(request, random)) };
    if (acknowledgement.length > 0) throw new Refusal('GENERIC', 'the response to the AP-REP is not empty');
  }
  const key = request.subkey ?? request.ticket.sessionKey;
  const offer = wrap('acceptor', key, request.sequenceNumber, Buffer.of(NO_SECURITY_LAYER, 0, 0, 0));
  const choice = unwrap('initiator', key, yield { challenge: offer });
  if (choice.length < 4 || choice[0] !== NO_SECURITY_LAYER) {
    throw new Refusal(
      'GENERIC',
      'the client chose a SASL security layer, but Kafka has none; use SASL_SSL for encryption',
    );
  }
  // As in Kafka, the authorization id has no effect. Some Python clients send the broker's name there.
  return { challenge: NO_CHALLENGE, identity: { principal }, omitsBareFrame: true };
}

function checkKeyTypes({ ticket, subkey }: ApRequest, permitted: readonly EncryptionType[]): void {
  const excluded = [ticket.sessionKey, subkey].find((key) => key !== null && !permitted.includes(key.type));
  if (!excluded) return;
  throw new Refusal(
    'ETYPE_NOSUPP',
    `the session key of ${loggedPrincipal(ticket.client)} has the encryption type ${excluded.type.name}, which permitted_enctypes in krb5.conf excludes`,
  );
}

function gssFlagsOf({ checksum }: ApRequest): number {
  const isValid =
    checksum?.type === GSS_CHECKSUM &&
    checksum.bytes.length >= GSS_FLAGS_OFFSET + 4 &&
    checksum.bytes.readUInt32LE(0) === CHANNEL_BINDING_BYTES;
  if (!isValid) throw new Refusal('INAPP_CKSUM', 'the authenticator has no GSS-API checksum');
  return checksum.bytes.readUInt32LE(GSS_FLAGS_OFFSET);
}
