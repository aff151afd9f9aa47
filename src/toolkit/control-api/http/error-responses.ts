/** The error format of the control API. */
import { isRetriable } from '../../client/request-errors.ts';
import { type ErrorResponse, HttpError } from '../../http/responses.ts';
import type { TestkitError } from '../../public/errors.ts';

export function errorResponse(error: TestkitError): ErrorResponse {
  const headers = error instanceof HttpError ? error.headers : {};
  return { status: statusOf(error), body: `${errorJson(error)}\n`, headers };
}

function statusOf(error: TestkitError): number {
  if (error instanceof HttpError) return error.status;
  switch (error.code) {
    case 'OTTLA_INVALID_ARGUMENT':
      return 400;
    case 'OTTLA_NOT_AUTHORIZED':
    case 'OTTLA_NOT_ENABLED':
      return 403;
    case 'OTTLA_NOT_FOUND':
    case 'OTTLA_NO_SUCH_BROKER':
      return 404;
    case 'OTTLA_ALREADY_EXISTS':
    case 'OTTLA_FAULT_NOT_HIT':
    case 'OTTLA_DELIVERY_VIOLATED':
    case 'OTTLA_CRASH_SURVIVED':
      return 409;
    case 'OTTLA_NOT_RUNNING':
      return 503;
    // Browsers silently repeat a request after a 408, so a wait that timed out does not use that status.
    case 'OTTLA_TIMEOUT':
      return 504;
    default:
      return isRetriable(error) ? 503 : 422;
  }
}

export function errorJson({ code, message, kafkaError, write }: TestkitError): string {
  return JSON.stringify({ code, message, kafkaError, write });
}
