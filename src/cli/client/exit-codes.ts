/** The exit codes of the client commands, which let a script tell the kinds of failure apart. */
import type { OttlaErrorCode } from '../../base/ottla-error.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';

export const EXIT_CODES_HELP =
  'Exit codes: 0 success, 1 failed, 2 invalid usage or input, 3 not found, 4 timed out, 5 unreachable, 6 denied,\n7 a check found a problem.';

export const INCOMPATIBLE_EXIT_CODE = 7;

/** The schema is valid, but the subject's compatibility level refuses it. */
export class IncompatibleSchemaError extends TestkitError {}

/** A check has printed its result, which is "no". It ends with the same code as an incompatible schema. */
export class NegativeResultError extends Error {}

export function exitCodeOf(code: OttlaErrorCode): number {
  switch (code) {
    case 'OTTLA_INVALID_ARGUMENT':
    case 'OTTLA_INVALID_CONFIG':
      return 2;
    case 'OTTLA_NOT_FOUND':
    case 'OTTLA_NO_SUCH_BROKER':
      return 3;
    case 'OTTLA_TIMEOUT':
      return 4;
    case 'OTTLA_UNREACHABLE':
    case 'OTTLA_NOT_RUNNING':
      return 5;
    case 'OTTLA_NOT_AUTHENTICATED':
    case 'OTTLA_NOT_AUTHORIZED':
      return 6;
    default:
      return 1;
  }
}
