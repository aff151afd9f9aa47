/** Applies the pinned region and a test's token lifetime to a valid signature. */
import type { Clock } from '../../base/clock.ts';
import type { EventSink } from '../../base/event-log.ts';
import { REGION_SETTING } from '../sasl/login-pins.ts';
import { type LoginTerms, TOKEN_LIFETIME_DEFAULT_MS } from '../sasl/login-terms.ts';
import type { ValidToken } from '../sasl/oauthbearer-server.ts';
import { loggedName, SaslError } from '../sasl/sasl-error.ts';
import type { ValidSignature } from './signature.ts';

export interface IamRules {
  /** Null accepts any region. */
  readonly region: string | null;
  readonly terms: LoginTerms;
  readonly events: EventSink | undefined;
  readonly clock: Clock;
}

/** AWS keeps adding regions, so only the form is checked, as in eu-west-1, us-gov-east-1 and eusc-de-east-1. */
const REGION_FORM = /^[a-z]{2,4}(-[a-z]+)?-(central|east|west|(north|south)(east|west)?)-[1-9]\d?$/;
/** X-Amz-Date is rounded down to a second, and a client may rely on the whole lifetime. */
const ROUNDING_MS = 1000;

/** Throws SaslError. */
export function admit({ subject, region, signedAtMs, expiresAtMs }: ValidSignature, rules: IamRules): ValidToken {
  const signature = `the signature of key ${loggedName(subject)}`;
  const signedFor = `${signature} is for the region ${loggedName(region)}`;
  if (rules.region !== null && region !== rules.region) {
    throw new SaslError(`${signedFor}, but ${REGION_SETTING} is ${rules.region}`);
  }
  const { tokenLifetimeMs } = rules.terms;
  const endMs = tokenLifetimeMs === TOKEN_LIFETIME_DEFAULT_MS ? Infinity : signedAtMs + ROUNDING_MS + tokenLifetimeMs;
  if (rules.clock.nowMs() >= endMs) {
    throw new SaslError(
      `${signature} has expired, because a test set tokenLifetimeMs to ${tokenLifetimeMs}; ` +
        'the client must sign again for each login, or keep a token for no longer than that',
    );
  }
  if (!REGION_FORM.test(region)) {
    rules.events?.report({
      kind: 'login-warning',
      message: 'accepted an IAM login for a malformed region',
      explanation: `${signedFor}, which does not look like an AWS region such as us-east-1; Ottla accepted it, so correct the client's region, and set ${REGION_SETTING} to refuse all others`,
      fields: { principal: `User:${subject}`, region, setting: REGION_SETTING },
      repeatKey: `${subject} ${region}`,
    });
  }
  return { subject, expiresAtMs: Math.min(expiresAtMs, endMs) };
}
