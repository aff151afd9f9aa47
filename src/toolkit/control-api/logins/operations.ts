import * as v from 'valibot';
import { integer } from '../../client/checked-input.ts';
import { noInput, optional } from '../input-fields.ts';
import type { NodeOperations } from '../link/cluster-links.ts';
import type { Implementations } from '../operation.ts';
import { changeTerms, takeRefusal } from './broker-logins.ts';
import { changeLogins } from './cluster-logins.ts';

/** The times in a token are whole seconds. The limit also catches seconds that were given as milliseconds. */
const LIFETIME_MIN_MS = 1000;
const LIFETIME_MAX_MS = 365 * 86_400_000;
const REFUSALS_MAX = 1_000_000;

export const loginOperations = {
  logins: { input: noInput, run: ({ cluster }) => changeLogins(cluster, {}) },
  changeLogins: {
    input: () =>
      v.strictObject({
        sessionLifetimeMs: optional(
          v.pipe(
            integer(0, LIFETIME_MAX_MS),
            v.check((ms) => ms === 0 || ms >= LIFETIME_MIN_MS, `must be 0, or at least ${LIFETIME_MIN_MS} ms`),
          ),
          'The longest session that a new login gets. With 0, only the configuration and the credential limit it.',
        ),
        tokenLifetimeMs: optional(
          integer(LIFETIME_MIN_MS, LIFETIME_MAX_MS),
          'The lifetime of new tokens from the test token endpoint, and the longest that an IAM signature lasts.',
        ),
        refuseRenewals: optional(
          integer(0, REFUSALS_MAX),
          'The number of re-authentications that the cluster refuses from now on.',
        ),
        tokenEndpoint: optional(
          v.picklist(['running', 'stopped'], 'must be "running" or "stopped"'),
          'The state of the test token endpoint. Its tokens stay valid while it is stopped.',
        ),
      }),
    run: ({ cluster }, change) => changeLogins(cluster, change),
  },
} satisfies Implementations;

export const loginNodeOperations: NodeOperations = [changeTerms, takeRefusal];
