/** The services and checks that CreateAcls, DeleteAcls and DescribeAcls share. */
import type { Controller } from '../../controller/controller.ts';
import type { AclView, Authorizer } from '../../security/authorization/permissions.ts';
import { KafkaError } from '../../wire/errors.ts';

export interface AclServices {
  readonly authorizer: Pick<Authorizer, 'acls'>;
  readonly aclController: Pick<Controller, 'createAcls' | 'deleteAcls'>;
}

/** Returns the node's ACLs. Throws SECURITY_DISABLED if it does not enforce ACLs. */
export function enforcedAcls({ authorizer }: AclServices, action: 'created' | 'deleted' | 'listed'): AclView {
  if (authorizer.acls !== undefined) return authorizer.acls;
  throw new KafkaError('SECURITY_DISABLED', `ACLs cannot be ${action}, because authorizer.class.name is not set.`);
}
