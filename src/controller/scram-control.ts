/** Stores users' SCRAM credentials in the metadata log (KIP-554). */
import { type SnapshotRegistry, TimelineMap } from '../base/timeline-map.ts';
import { allows } from '../metadata/features.ts';
import { scramKey } from '../metadata/metadata-image.ts';
import { newScramCredential, type ScramMechanism, scramMechanisms } from '../metadata/scram-credential.ts';
import type { AlterUserScramCredentialsRequest } from '../wire/schema/alter-user-scram-credentials.ts';
import { removeUserScramCredentialRecord } from '../wire/schema/remove-user-scram-credential-record.ts';
import {
  type UserScramCredentialRecord,
  userScramCredentialRecord,
} from '../wire/schema/user-scram-credential-record.ts';
import {
  type ControlFailure,
  type ControlRecord,
  type ControlResult,
  failure,
  newControlRecord,
  OperationTooLargeError,
  RECORDS_PER_USER_OPERATION_MAX,
  succeeded,
} from './control-record.ts';
import type { FeatureControl } from './feature-control.ts';

export type ScramAlterations = Pick<AlterUserScramCredentialsRequest, 'deletions' | 'upsertions'>;

export class ScramControl {
  readonly #features: FeatureControl;
  /** The credentials, keyed by `scramKey`. */
  readonly #credentials: TimelineMap<string, UserScramCredentialRecord>;

  constructor({ registry, features }: { readonly registry: SnapshotRegistry; readonly features: FeatureControl }) {
    this.#features = features;
    this.#credentials = new TimelineMap(registry);
  }

  /** Returns one result per user. If a request names a user twice, none of that user's changes are applied. */
  alter({ deletions, upsertions }: ScramAlterations): ControlResult<ReadonlyMap<string, ControlFailure>> {
    const results = new Map<string, ControlFailure>();
    const records = new Map<string, ControlRecord>();
    const alter = (userName: string, alteration: () => ControlFailure | ControlRecord): void => {
      if (records.delete(userName)) {
        results.set(
          userName,
          failure('DUPLICATE_RESOURCE', 'The request names this user more than once. Send one change per user.'),
        );
      }
      if (results.has(userName)) return;
      const altered = alteration();
      if ('error' in altered) results.set(userName, altered);
      else records.set(userName, altered);
      if (records.size > RECORDS_PER_USER_OPERATION_MAX) throw new OperationTooLargeError();
    };
    for (const { name, mechanism } of deletions) alter(name, () => this.#deletion(name, mechanism));
    for (const upsertion of upsertions) alter(upsertion.name, () => this.#upsertion(upsertion));
    for (const userName of records.keys()) results.set(userName, succeeded);
    return { records: [...records.values()], response: results, append: 'atomic' };
  }

  #deletion(name: string, type: number): ControlFailure | ControlRecord {
    const mechanism = this.#mechanismOf(name, type);
    if ('error' in mechanism) return mechanism;
    if (!this.#credentials.has(scramKey(type, name))) {
      return failure('RESOURCE_NOT_FOUND', `The user has no ${mechanism.name} credential to delete.`);
    }
    return newControlRecord(removeUserScramCredentialRecord, 0, { name, mechanism: type });
  }

  #upsertion(upsertion: ScramAlterations['upsertions'][number]): ControlFailure | ControlRecord {
    const { name, iterations, salt, saltedPassword } = upsertion;
    const mechanism = this.#mechanismOf(name, upsertion.mechanism);
    if ('error' in mechanism) return mechanism;
    const { iterationsMin, iterationsMax } = mechanism;
    if (iterations < iterationsMin || iterations > iterationsMax) {
      return failure('UNACCEPTABLE_CREDENTIAL', `Use ${iterationsMin} to ${iterationsMax} iterations.`);
    }
    if (saltedPassword.length === 0) return failure('UNACCEPTABLE_CREDENTIAL', 'The salted password is empty.');
    const secret = { salt, iterations, password: { salted: saltedPassword } };
    return newControlRecord(userScramCredentialRecord, 0, newScramCredential(name, mechanism, secret));
  }

  #mechanismOf(userName: string, type: number): ControlFailure | ScramMechanism {
    if (!allows.scramCredentials(this.#features.metadataVersion)) {
      return failure('UNSUPPORTED_VERSION', 'SCRAM credentials cannot be stored until metadata.version is upgraded.');
    }
    if (userName === '') return failure('UNACCEPTABLE_CREDENTIAL', 'The user name is empty.');
    const mechanism = scramMechanisms.find((each) => each.type === type);
    return mechanism ?? failure('UNSUPPORTED_SASL_MECHANISM', 'The mechanism must be SCRAM-SHA-256 or SCRAM-SHA-512.');
  }

  replay(record: UserScramCredentialRecord): void {
    this.#credentials.set(scramKey(record.mechanism, record.name), record);
  }

  replayRemoval({ name, mechanism }: { readonly name: string; readonly mechanism: number }): void {
    this.#credentials.delete(scramKey(mechanism, name));
  }
}
