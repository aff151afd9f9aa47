import * as v from 'valibot';
import { quoted } from '../../../base/phrases.ts';
import { runTimeSliced } from '../../../base/steps.ts';
import { timeSlices } from '../../../base/time-slices.ts';
import { scramMechanisms } from '../../../metadata/scram-credential.ts';
import { integer } from '../../client/checked-input.ts';
import type { ClientSession } from '../../client/client-session.ts';
import { invalid } from '../../public/errors.ts';
import type { Acl, AclRule } from '../../public/security.ts';
import { name, noInput, optional } from '../input-fields.ts';
import type { Implementations } from '../operation.ts';
import type { Session } from '../session.ts';
import { aclFilterValidator, aclQueryValidator, aclRuleValidator } from './acl-fields.ts';
import { certainMistake } from './acl-mistakes.ts';
import { ACLS_MAX, type Expansion, expandRules } from './acl-rules.ts';
import { addAcls, listAcls, removeAcls } from './acls.ts';
import { checkWithAuthorizer, checkWithListedAcls } from './check-acl.ts';
import { DEFAULT_ENTITY, listQuotas, setQuotas } from './quotas.ts';
import { deleteCredentials, listUsers, setUser, startupUserError, unknownUser } from './users.ts';

const rules = () =>
  v.strictObject({
    acls: v.pipe(
      v.array(aclRuleValidator(), 'must be an array of rules'),
      v.description(`Each rule stands for one ACL per operation and resource, up to ${ACLS_MAX} ACLs in all.`),
    ),
  });
const user = () => name('The name that the user logs in with.');
const entityName = (noun: string) =>
  v.optional(name(`${noun}, or ${DEFAULT_ENTITY} for each one that has no quota of its own.`));

function credentialFields() {
  const { iterationsMin, iterationsMax } = scramMechanisms[0]!;
  return {
    // A validation error would quote the value, so anything but a string becomes the empty password, which is refused.
    password: v.fallback(v.pipe(v.string(), v.description('The new password.')), ''),
    mechanism: optional(v.picklist(scramMechanisms.map((each) => each.name)), 'By default, both credentials are set.'),
    iterations: optional(
      integer(iterationsMin, iterationsMax),
      `The iterations of PBKDF2. Defaults to ${iterationsMin}.`,
    ),
  };
}

export const securityOperations = {
  listAcls: { input: aclFilterValidator, run: listAcls },
  addAcls: {
    input: rules,
    async run(session, input) {
      const acls = await expanded(session, input.acls, 'add');
      const mistake = certainMistake(acls);
      if (mistake !== null) throw invalid(`No ACL was added. ${mistake}`);
      await addAcls(session, acls);
      return acls;
    },
  },
  removeAcls: {
    input: rules,
    run: async (session, input) => removeAcls(session, await expanded(session, input.acls, 'remove')),
  },
  checkAcl: {
    input: aclQueryValidator,
    run: async (session, query) =>
      isInBroker(session) ? checkWithAuthorizer(session, query) : checkWithListedAcls(session, query),
  },
  listUsers: { input: noInput, run: listUsers },
  isStartupUser: {
    input: () => v.strictObject({ user: user() }),
    run: async (session, input) => isStartupUser(session, input.user),
  },
  setUser: {
    input: () => v.strictObject({ user: user(), ...credentialFields() }),
    async run(session, input) {
      refuseStartupUser(session, input.user, 'that password would stay valid for PLAIN and HTTP. Change it there.');
      refusePrincipal(input.user);
      await setUser(session, input.user, input);
      return null;
    },
  },
  deleteUser: {
    input: () => v.strictObject({ user: user() }),
    async run(session, input) {
      const wasStored = await deleteCredentials(session, input.user);
      const outcome = wasStored ? ' Its stored credentials were deleted.' : '';
      refuseStartupUser(session, input.user, `can log in until you remove it there.${outcome}`);
      if (!wasStored) throw await unknownUser(session, input.user);
      return null;
    },
  },
  listQuotas: { input: noInput, run: listQuotas },
  setQuotas: {
    input: () =>
      v.strictObject({
        user: entityName('The name of a user'),
        clientId: entityName('A client ID'),
        ip: entityName('An IP address'),
        quotas: v.pipe(
          v.record(v.string(), v.nullable(v.number('must be a number or null')), 'must be an object'),
          v.description('The new limits by name, such as producer_byte_rate. Null removes a limit.'),
        ),
      }),
    async run(session, input) {
      // An existing entry must stay removable.
      if (Object.values(input.quotas).some((limit) => limit !== null)) {
        for (const given of [input.user, input.clientId]) refuseWildcard(given);
        refusePrincipal(input.user);
      }
      await setQuotas(session, input, input.quotas);
      return null;
    },
  },
} satisfies Implementations<ClientSession>;

async function expanded(
  session: ClientSession,
  given: readonly AclRule[],
  purpose: Expansion['purpose'],
): Promise<Acl[]> {
  const placeOf = given.length > 1 ? (index: number) => `acls[${index}]` : undefined;
  return runTimeSliced(expandRules(given, { purpose, placeOf }), timeSlices(session));
}

/** ACLs name a principal, whereas credentials and quotas have the bare name with which a user logs in. */
function refusePrincipal(user = ''): void {
  const name = user.replace(/^user:/i, '');
  if (name !== user) throw invalid(`${quoted(user)} is a principal. Give only the user's name, ${quoted(name)}.`);
}

function refuseWildcard(name = ''): void {
  // A certificate's name may have a wildcard, which is then part of the user's name.
  if (!name.includes('*') || name.includes('=')) return;
  throw invalid(
    `The * in ${quoted(name)} is not a wildcard. Give a whole name, or ${DEFAULT_ENTITY} for all that have no quota.`,
  );
}

function isInBroker(session: ClientSession): session is Session {
  return 'cluster' in session;
}

function isStartupUser(session: ClientSession, userName: string): boolean {
  return isInBroker(session) && session.cluster.home.isStartupUser(userName);
}

/** No request can revoke the password of such a user, so a call must not appear to have done that. */
function refuseStartupUser(session: ClientSession, userName: string, consequence: string): void {
  if (isStartupUser(session, userName)) throw startupUserError(userName, consequence);
}
