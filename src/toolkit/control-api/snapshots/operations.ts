import * as v from 'valibot';
import { CLUSTER_RESOURCE_NAME } from '../../../security/authorization/acl-types.ts';
import type { Permissions } from '../../../security/authorization/permissions.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Implementations } from '../operation.ts';
import { findSnapshot, SNAPSHOT_BYTES_MAX, SnapshotStore, unknownSnapshot } from '../reset/snapshot-store.ts';
import type { StoredSnapshot } from '../reset/stored-snapshot.ts';
import type { Session } from '../session.ts';
import { exportedSnapshot } from './exported-snapshot.ts';

export const snapshotOperations = {
  exportSnapshot: {
    input: () => v.strictObject({ id: v.pipe(v.string(), v.description('The ID of the snapshot.')) }),
    run: async (session, { id }) => exportedSnapshot(await exportableSnapshot(session, id)),
  },
} satisfies Implementations;

/** A snapshot from another broker is in memory as a frame, as text, as parsed base64 and as bytes. */
const TRANSFER_BYTES = 4 * SNAPSHOT_BYTES_MAX;

/** Rejects unless the snapshot exists and the caller may read all of it. */
export async function exportableSnapshot(session: Session, id: string): Promise<StoredSnapshot> {
  const { cluster } = session;
  const isElsewhere = cluster.home.service(SnapshotStore).get(id) === undefined && cluster.brokerIds().length > 1;
  if (isElsewhere) session.onResultBytes?.(TRANSFER_BYTES);
  const stored = await findSnapshot(cluster, id);
  if (stored === undefined) throw unknownSnapshot(id);
  if (mayRead(session.permissions(), stored)) return stored;
  throw new TestkitError(
    'OTTLA_NOT_AUTHORIZED',
    'exportSnapshot reveals everything in the snapshot, so it needs Read and DescribeConfigs on all its topics, ' +
      'Describe on all its groups, and DescribeConfigs on the cluster.',
  );
}

function mayRead(permissions: Permissions, { topics, groups, shareGroups = [] }: StoredSnapshot): boolean {
  return (
    permissions.allows('DESCRIBE_CONFIGS', 'CLUSTER', CLUSTER_RESOURCE_NAME) &&
    topics.every(
      ({ name }) => permissions.allows('READ', 'TOPIC', name) && permissions.allows('DESCRIBE_CONFIGS', 'TOPIC', name),
    ) &&
    [...groups, ...shareGroups].every(({ groupId }) => permissions.allows('DESCRIBE', 'GROUP', groupId))
  );
}
