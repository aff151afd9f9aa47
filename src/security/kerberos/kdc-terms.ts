/** Decides the flags and the times of a new ticket (RFC 4120, sections 3.1.3 and 3.3.3). */
import { DEFAULT_SKEW_MS } from './ap-request.ts';
import type { KdcRequest } from './kdc-messages.ts';
import { loggedPrincipal } from './principal.ts';
import { Refusal } from './refusal.ts';
import { type Ticket, TicketFlag } from './ticket.ts';

export interface Lifetimes {
  readonly ticketLifetimeMs: number;
  /** With 0, tickets are not renewable. */
  readonly renewLifetimeMs: number;
}

type Terms = Pick<Ticket, 'flags' | 'authTimeMs' | 'startMs' | 'endMs' | 'renewUntilMs'>;

export const RENEW = 0x02;
const RENEWABLE_OK = 0x10;
/** PROXY, POSTDATED, constrained delegation, ENC-TKT-IN-SKEY and VALIDATE. */
const UNSUPPORTED_OPTIONS = 0x0800_0000 | 0x0200_0000 | 0x0002_0000 | 0x08 | 0x01;

/** `parent` is the ticket that a TGS request presented. Throws Refusal. */
export function termsOf(request: KdcRequest, parent: Ticket | null, lifetimes: Lifetimes, nowMs: number): Terms {
  const { options, untilMs } = request;
  const { FORWARDABLE, FORWARDED, PROXIABLE, RENEWABLE, INITIAL, PRE_AUTHENTICATED } = TicketFlag;
  if (options & UNSUPPORTED_OPTIONS)
    throw new Refusal('BADOPTION', 'the test KDC issues no proxy, postdated or user-to-user tickets');
  if (options & RENEW) return renewal(parent, lifetimes, nowMs);
  if (request.fromMs - nowMs > DEFAULT_SKEW_MS)
    throw new Refusal('CANNOT_POSTDATE', 'the requested start of the ticket is in the future; check the clocks');
  if (options & FORWARDED && !((parent?.flags ?? 0) & FORWARDABLE))
    throw new Refusal('BADOPTION', 'the ticket is not forwardable');
  const endMs = Math.min(untilMs, nowMs + lifetimes.ticketLifetimeMs, parent?.endMs ?? untilMs);
  if (endMs <= nowMs)
    throw new Refusal('NEVER_VALID', 'the requested end of the ticket is in the past; check the clocks');
  const fallbackMs = options & RENEWABLE_OK && untilMs > endMs ? untilMs : 0;
  const renewUntilMs = Math.min(
    options & RENEWABLE ? request.renewUntilMs : fallbackMs,
    parent === null ? nowMs + lifetimes.renewLifetimeMs : (parent.renewUntilMs ?? 0),
  );
  const isRenewable = renewUntilMs > nowMs;
  const granted = options & (FORWARDABLE | PROXIABLE) & (parent?.flags ?? options);
  const origin = parent === null ? INITIAL : (options | parent.flags) & FORWARDED;
  return {
    flags: granted | origin | PRE_AUTHENTICATED | (isRenewable ? RENEWABLE : 0),
    authTimeMs: parent?.authTimeMs ?? nowMs,
    startMs: nowMs,
    endMs,
    renewUntilMs: isRenewable ? renewUntilMs : null,
  };
}

function renewal(old: Ticket | null, { ticketLifetimeMs }: Lifetimes, nowMs: number): Terms {
  if (old === null || old.renewUntilMs === null) {
    throw new Refusal('BADOPTION', 'the ticket is not renewable');
  }
  const { client, flags, authTimeMs, renewUntilMs } = old;
  if (renewUntilMs <= nowMs)
    throw new Refusal('TKT_EXPIRED', `the renewable lifetime of the ticket of ${loggedPrincipal(client)} is over`);
  const endMs = Math.min(renewUntilMs, nowMs + Math.min(ticketLifetimeMs, old.endMs - old.startMs));
  return { flags, authTimeMs, startMs: nowMs, endMs, renewUntilMs };
}
