/** Kafka has no resource type for subjects, and many subjects name no topic, so access follows from other permissions. */
import { CLUSTER_RESOURCE_NAME } from '../../../security/authorization/acl-types.ts';
import type { Permissions } from '../../../security/authorization/permissions.ts';
import { RegistryError } from '../registry-error.ts';
import type { RegistryAccess } from '../routes/route-table.ts';

const NEEDS: Readonly<Record<RegistryAccess, string>> = {
  read: 'Reading schemas needs the Read or Write permission on a topic',
  write: "Registering a schema or changing a subject's config needs the Write permission on a topic",
  admin: 'This call of the schema registry needs the Alter permission on the cluster',
};

/** Returns null if the call is allowed. */
export function denialOf(permissions: Permissions, access: RegistryAccess): RegistryError | null {
  if (!permissions.isEnforced || isAllowed(permissions, access)) return null;
  return new RegistryError(40301, `${NEEDS[access]}. Add an ACL that allows it, or log in as another user.`);
}

function isAllowed(permissions: Permissions, access: RegistryAccess): boolean {
  if (access === 'admin') return permissions.allows('ALTER', 'CLUSTER', CLUSTER_RESOURCE_NAME);
  return (
    permissions.allowsOnAny('WRITE', 'TOPIC') ||
    (access === 'read' && permissions.allowsOnAny('READ', 'TOPIC')) ||
    // A user with this permission could grant itself the others.
    permissions.allowsSilently('ALTER', 'CLUSTER', CLUSTER_RESOURCE_NAME)
  );
}
