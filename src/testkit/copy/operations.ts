import * as v from 'valibot';
import { CLUSTER_RESOURCE_NAME } from '../../security/authorization/acl-types.ts';
import type { Permissions } from '../../security/authorization/permissions.ts';
import { TestkitError } from '../api/errors.ts';
import type { OperationTable } from '../operation.ts';
import { findSnapshot, unknownSnapshot } from '../reset/snapshot-store.ts';
import type { StoredSnapshot } from '../reset/stored-snapshot.ts';
import { exportedSnapshot } from './exported-snapshot.ts';

export const copyOperations: OperationTable<'exportSnapshot'> = {
  exportSnapshot: {
    input: () => v.strictObject({ id: v.pipe(v.string(), v.description('The ID of the snapshot.')) }),
    clusterAccess: 'ALTER',
    async run(session, { id }) {
      const stored = await findSnapshot(session.cluster, id);
      if (stored === undefined) throw unknownSnapshot(id);
      if (mayRead(session.permissions(), stored)) return exportedSnapshot(stored);
      throw new TestkitError(
        'OTTLA_NOT_AUTHORIZED',
        'exportSnapshot reveals everything in the snapshot, so it needs Read and DescribeConfigs on all its topics, ' +
          'Describe on all its groups, and DescribeConfigs on the cluster.',
      );
    },
  },
};

function mayRead(permissions: Permissions, { topics, groups, shareGroups = [] }: StoredSnapshot): boolean {
  return (
    permissions.allows('DESCRIBE_CONFIGS', 'CLUSTER', CLUSTER_RESOURCE_NAME) &&
    topics.every(
      ({ name }) => permissions.allows('READ', 'TOPIC', name) && permissions.allows('DESCRIBE_CONFIGS', 'TOPIC', name),
    ) &&
    [...groups, ...shareGroups].every(({ groupId }) => permissions.allows('DESCRIBE', 'GROUP', groupId))
  );
}
