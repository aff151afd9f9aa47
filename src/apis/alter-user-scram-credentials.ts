/**
 * AlterUserScramCredentials, key 51, version 0 (KIP-554).
 *
 * Errors: A change fails with UNACCEPTABLE_CREDENTIAL if the user name or password is empty, or if the iteration count
 * is out of range. It can also fail with UNSUPPORTED_SASL_MECHANISM, RESOURCE_NOT_FOUND (if there is nothing to
 * delete), DUPLICATE_RESOURCE (if the user is listed twice) or UNSUPPORTED_VERSION (if metadata.version is too old).
 * Each user has a separate result.
 */

import type { Controller } from '../controller/controller.ts';
import { errorCode } from '../wire/errors.ts';
import {
  alterUserScramCredentialsRequest,
  alterUserScramCredentialsResponse,
} from '../wire/schema/alter-user-scram-credentials.ts';
import type { Handler } from './handler.ts';
import { onCluster } from './pipeline/access.ts';

export function alterUserScramCredentialsHandler(services: {
  readonly controller: Pick<Controller, 'alterScramCredentials'>;
}): Handler<typeof alterUserScramCredentialsRequest, typeof alterUserScramCredentialsResponse> {
  return {
    request: alterUserScramCredentialsRequest,
    response: alterUserScramCredentialsResponse,
    access: [onCluster('ALTER')],
    async handle(request) {
      const results = await services.controller.alterScramCredentials(request);
      return {
        results: [...results].map(([user, { error, message }]) => ({
          user,
          errorCode: errorCode(error),
          errorMessage: message,
        })),
      };
    },
    failed: ({ deletions, upsertions }, error, message) => ({
      results: [...new Set([...deletions, ...upsertions].map(({ name }) => name))].map((user) => ({
        user,
        errorCode: errorCode(error),
        errorMessage: message,
      })),
    }),
  };
}
