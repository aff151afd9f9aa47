/**
 * AlterUserScramCredentials, key 51, version 0 (KIP-554).
 *
 * Errors: per user UNACCEPTABLE_CREDENTIAL (no name, no password, too few or too many iterations),
 * UNSUPPORTED_SASL_MECHANISM, RESOURCE_NOT_FOUND (nothing to delete), DUPLICATE_RESOURCE (a user listed twice),
 * UNSUPPORTED_VERSION (metadata.version is too old).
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
