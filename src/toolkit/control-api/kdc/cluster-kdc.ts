/** Changes the test KDC of a broker or a local cluster. */
import { errorMessage } from '../../../base/error-text.ts';
import { OttlaError } from '../../../base/ottla-error.ts';
import { TestkitError } from '../../public/errors.ts';
import type { KdcChange, KdcStatus } from '../../public/kerberos.ts';
import type { ClusterLinks } from '../link/cluster-links.ts';

export async function changeKdc({ kdc }: ClusterLinks, change: KdcChange): Promise<KdcStatus> {
  if (kdc !== null) return kdc.change(change).catch(rejectAsTestkitError);
  throw new TestkitError(
    'OTTLA_NOT_ENABLED',
    'This broker has no test KDC. Start it with "ottla --kerberos --user NAME:PASSWORD", or with the start option kerberos.',
  );
}

export async function resetKdc({ kdc }: ClusterLinks): Promise<void> {
  await kdc?.reset().catch(rejectAsTestkitError);
}

function rejectAsTestkitError(cause: unknown): never {
  throw new TestkitError(cause instanceof OttlaError ? cause.code : 'OTTLA_REQUEST_FAILED', errorMessage(cause), {
    cause,
  });
}
