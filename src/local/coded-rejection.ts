// The library's boundary: a failure that nothing below has classified still reaches the program as an exported class with a code.
import { OttlaError } from '../base/ottla-error.ts';
import { ClusterError, StartError } from '../node/public-errors.ts';

const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

export function rejectStart(cause: unknown): never {
  throw cause instanceof OttlaError ? cause : new StartError(messageOf(cause), { cause });
}

export function rejectClusterChange(cause: unknown): never {
  throw cause instanceof OttlaError
    ? cause
    : new ClusterError(messageOf(cause), { code: 'OTTLA_CLUSTER_FAILED', cause });
}
