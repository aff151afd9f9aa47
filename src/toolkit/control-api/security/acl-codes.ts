/** Converts between the names in a public ACL and the codes of the protocol. */
import { type AclBinding, ALL_OPERATIONS, PATTERN_TYPES, PERMISSION_TYPES } from '../../../metadata/acl-binding.ts';
import { OPERATION_CODES, RESOURCE_TYPE_CODES } from '../../../security/authorization/acl-types.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Acl } from '../../public/security.ts';

export function bindingOf(acl: Acl): AclBinding {
  return {
    resourceType: RESOURCE_TYPE_CODES[acl.resourceType],
    resourceName: acl.resourceName,
    patternType: PATTERN_TYPES[acl.patternType],
    principal: acl.principal,
    host: acl.host,
    operation: acl.operation === 'ALL' ? ALL_OPERATIONS : OPERATION_CODES[acl.operation],
    permissionType: PERMISSION_TYPES[acl.permission],
  };
}

export function aclOf(binding: AclBinding): Acl {
  return {
    principal: binding.principal,
    host: binding.host,
    permission: nameOf(PERMISSION_TYPES, binding.permissionType),
    operation: binding.operation === ALL_OPERATIONS ? 'ALL' : nameOf(OPERATION_CODES, binding.operation),
    resourceType: nameOf(RESOURCE_TYPE_CODES, binding.resourceType),
    resourceName: binding.resourceName,
    patternType: binding.patternType === PATTERN_TYPES.PREFIXED ? 'PREFIXED' : 'LITERAL',
  };
}

function nameOf<Name extends string>(codes: Readonly<Record<Name, number>>, code: number): Name {
  for (const name in codes) if (codes[name] === code) return name;
  const message = `An ACL has the code ${code}, which comes from a later Kafka release. Upgrade Ottla to read it.`;
  throw new TestkitError('OTTLA_REQUEST_FAILED', message);
}
