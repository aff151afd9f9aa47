// Wraps unexpected errors at the library's boundary, so that callers always receive an exported class with a `code`.

import { errorMessage } from '../base/error-text.ts';
import { OttlaError } from '../base/ottla-error.ts';
import { ClusterError, StartError } from '../node/public-errors.ts';
import { refusalBehind } from './start/refusals.ts';

/** `withPlan` wraps a refusal, and adds its way out. */
export function rejectStart(cause: unknown): never {
  throw cause instanceof OttlaError || refusalBehind(cause) !== null
    ? cause
    : new StartError(errorMessage(cause), { cause });
}

export function rejectClusterChange(cause: unknown): never {
  throw cause instanceof OttlaError
    ? cause
    : new ClusterError(errorMessage(cause), { code: 'OTTLA_CLUSTER_FAILED', cause });
}
