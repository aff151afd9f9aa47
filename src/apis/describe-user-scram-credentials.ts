/**
 * DescribeUserScramCredentials, key 50, version 0 (KIP-554): returns mechanisms and iteration counts, never keys.
 *
 * Errors: The result for a user can be RESOURCE_NOT_FOUND, or DUPLICATE_RESOURCE if the user is listed twice.
 */

import { scramKey } from '../metadata/metadata-image.ts';
import { scramMechanisms } from '../metadata/scram-credential.ts';
import { errorCode } from '../wire/errors.ts';
import {
  describeUserScramCredentialsRequest,
  describeUserScramCredentialsResponse,
} from '../wire/schema/describe-user-scram-credentials.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';
import type { MetadataView } from './shared/metadata-view.ts';

export function describeUserScramCredentialsHandler(services: {
  readonly metadata: Pick<MetadataView, 'image'>;
}): Handler<typeof describeUserScramCredentialsRequest, typeof describeUserScramCredentialsResponse> {
  return {
    request: describeUserScramCredentialsRequest,
    response: describeUserScramCredentialsResponse,
    access: [onCluster('DESCRIBE')],
    handle({ users }) {
      const { scramCredentials } = services.metadata.image;
      // A request that lists no users describes all users.
      const names = users?.length ? users.map(({ name }) => name) : namesOf(scramCredentials.values());
      const counts = new Map<string, number>();
      for (const name of names) counts.set(name, (counts.get(name) ?? 0) + 1);
      const results = [...counts].map(([user, count]) => {
        if (count > 1) {
          const errorMessage = `The request asks for the SCRAM credentials of ${user} more than once. List each user once.`;
          return { user, errorCode: errorCode('DUPLICATE_RESOURCE'), errorMessage };
        }
        const credentialInfos = scramMechanisms.flatMap(({ type }) => {
          const credential = scramCredentials.get(scramKey(type, user));
          return credential === undefined ? [] : [{ mechanism: type, iterations: credential.iterations }];
        });
        if (credentialInfos.length > 0) return { user, credentialInfos };
        const errorMessage = `User ${user} has no SCRAM credentials.`;
        return { user, errorCode: errorCode('RESOURCE_NOT_FOUND'), errorMessage };
      });
      return { results };
    },
    failed({ users }, error, errorMessage) {
      const failure = { errorCode: errorCode(error), errorMessage };
      return { ...failure, results: (users ?? []).map(() => failure) };
    },
  };
}

/** Returns the distinct user names. A user may have one credential per mechanism. */
function namesOf(credentials: Iterable<{ readonly name: string }>): ReadonlySet<string> {
  return new Set([...credentials].map(({ name }) => name));
}
