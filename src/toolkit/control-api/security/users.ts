/** Lists, sets and deletes SCRAM credentials over the Kafka protocol. No message here contains a password. */
import { quoted } from '../../../base/phrases.ts';
import { newScramSalt, scramMechanisms } from '../../../metadata/scram-credential.ts';
import { saltPassword } from '../../../security/sasl/scram-keys.ts';
import { errorName } from '../../../wire/errors.ts';
import {
  alterUserScramCredentialsRequest,
  alterUserScramCredentialsResponse,
} from '../../../wire/schema/alter-user-scram-credentials.ts';
import {
  describeUserScramCredentialsRequest,
  describeUserScramCredentialsResponse,
} from '../../../wire/schema/describe-user-scram-credentials.ts';
import type { InputOf } from '../../../wire/schema.ts';
import { suggestion } from '../../client/checked-input.ts';
import type { ClientSession } from '../../client/client-session.ts';
import { assertSuccess } from '../../client/request-errors.ts';
import { invalid, TestkitError } from '../../public/errors.ts';
import type { ScramMechanism, ScramUser, UserOptions } from '../../public/security.ts';
import { type Source, untilInEffect } from './in-effect.ts';

export const PASSWORD_BYTES_MAX = 4096;

export async function listUsers({ client }: ClientSession): Promise<ScramUser[]> {
  return (await client.retrying(() => describeUsers(client, null))).sort((a, b) => (a.name < b.name ? -1 : 1));
}

async function describeUsers(source: Source, name: string | null): Promise<ScramUser[]> {
  const { body } = await source.sendToAny(
    { request: describeUserScramCredentialsRequest, response: describeUserScramCredentialsResponse },
    // Null also means all users, but Apache Kafka sends no response if it denies such a request.
    { body: { users: name === null ? [] : [{ name }] } },
  );
  const results = body.results.filter((result) => !isMissing(result));
  for (const result of [body, ...results]) assertSuccess('list the users', result);
  return results.map(({ user, credentialInfos }) => ({
    name: user,
    credentials: scramMechanisms.flatMap(({ name: mechanism, type }) =>
      credentialInfos.filter((info) => info.mechanism === type).map(({ iterations }) => ({ mechanism, iterations })),
    ),
  }));
}

export async function setUser(session: ClientSession, name: string, options: UserOptions): Promise<void> {
  assertPassword(options.password);
  const wanted = scramMechanisms
    .filter((mechanism) => mechanism.name === (options.mechanism ?? mechanism.name))
    .map((mechanism) => ({ mechanism, iterations: options.iterations ?? mechanism.iterationsMin }));
  const alterations: Alteration[] = [];
  for (const { mechanism, iterations } of wanted) {
    const parameters = { salt: newScramSalt(session.random), iterations };
    const saltedPassword = await saltPassword(mechanism, options.password, parameters);
    alterations.push({ upsertions: [{ name, mechanism: mechanism.type, ...parameters, saltedPassword }] });
  }
  await alter(session, `set the password of ${quoted(name)}`, alterations);
  await untilInEffect(session, async (broker) => {
    const [user] = await describeUsers(broker, name);
    return wanted.every(({ mechanism, iterations }) =>
      user?.credentials.some((each) => each.mechanism === mechanism.name && each.iterations === iterations),
    );
  });
}

function assertPassword(password: string): void {
  if (password === '') throw invalid('The password must be a string that is not empty.');
  if (Buffer.byteLength(password) > PASSWORD_BYTES_MAX) {
    throw invalid(`The password must have at most ${PASSWORD_BYTES_MAX} bytes.`);
  }
  if (/[\0\ufffd\p{Cs}]/u.test(password)) throw invalid('The password contains NUL or is not valid UTF-8.');
}

/** Deletes the credential of one mechanism, or all of them. Returns whether there was one. */
export async function deleteCredentials(session: ClientSession, name: string, only?: ScramMechanism): Promise<boolean> {
  const isChosen = (mechanism: ScramMechanism): boolean => mechanism === (only ?? mechanism);
  const alterations = scramMechanisms
    .filter((each) => isChosen(each.name))
    .map(({ type }) => ({ deletions: [{ name, mechanism: type }] }));
  if (!(await alter(session, `delete user ${quoted(name)}`, alterations))) return false;
  await untilInEffect(session, async (broker) => {
    const [user] = await describeUsers(broker, name);
    return !user?.credentials.some(({ mechanism }) => isChosen(mechanism));
  });
  return true;
}

export async function unknownUser(session: ClientSession, name: string): Promise<TestkitError> {
  const names = (await listUsers(session)).map((user) => user.name);
  const message = `There is no stored SCRAM user ${quoted(name)}.${suggestion(name, names)}`;
  return new TestkitError('OTTLA_NOT_FOUND', message, { kafkaError: 'RESOURCE_NOT_FOUND' });
}

export function startupUserError(name: string, consequence: string): TestkitError {
  const message = `User ${quoted(name)} has a password from --user, 'users' or a login module, and ${consequence}`;
  return new TestkitError('OTTLA_INVALID_ARGUMENT', message, { kafkaError: 'POLICY_VIOLATION' });
}

type Alteration = InputOf<typeof alterUserScramCredentialsRequest>;

/** Kafka refuses a request that names a user twice, so each mechanism takes its own. Returns whether anything changed. */
async function alter({ client }: ClientSession, action: string, alterations: readonly Alteration[]): Promise<boolean> {
  const exchange = { request: alterUserScramCredentialsRequest, response: alterUserScramCredentialsResponse };
  let hasChanged = false;
  for (const body of alterations) {
    await client.retrying(async () => {
      const result = (await client.sendToAny(exchange, { body })).body.results[0]!;
      if (isMissing(result)) return;
      assertSuccess(action, result);
      hasChanged = true;
    });
  }
  return hasChanged;
}

function isMissing({ errorCode }: { readonly errorCode: number }): boolean {
  return errorName(errorCode) === 'RESOURCE_NOT_FOUND';
}
