/** Describes a LoginStatus in the CLI and the console. */
import { TOKEN_LIFETIME_DEFAULT_MS } from '../../../security/sasl/login-terms.ts';
import { formatDuration } from '../../client/duration.ts';
import type { LoginStatus } from '../../public/logins.ts';

/** Returns pairs of a label and a value. */
export function loginFacts(status: LoginStatus): string[][] {
  if (!status.enabled) return [['SASL', 'off']];
  const { sessionLifetimeMs, tokenLifetimeMs, tokenEndpoint } = status;
  const limitsTokens = tokenEndpoint !== 'off' || tokenLifetimeMs !== TOKEN_LIFETIME_DEFAULT_MS;
  return [
    ['session lifetime', sessionLifetimeMs === 0 ? 'as configured' : formatDuration(sessionLifetimeMs)],
    ['token endpoint', tokenEndpoint],
    ...(limitsTokens ? [['token lifetime', formatDuration(tokenLifetimeMs)]] : []),
    ['renewals to refuse', `${status.refuseRenewals}`],
    ['renewals', `${status.renewals}`],
    ['refused renewals', `${status.refusedRenewals}`],
    ['expired sessions', `${status.expiredSessions}`],
    ['earlier sessions', `${status.earlierSessions}`],
  ];
}

export function earlierSessionsNote({ earlierSessions }: LoginStatus): string {
  if (earlierSessions === 0) return '';
  return ` Connections that logged in earlier (${earlierSessions}) keep their sessions. Restart their clients.`;
}
