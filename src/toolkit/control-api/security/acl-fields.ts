/** The validators of ACL rules, filters and queries. */
import * as v from 'valibot';
import { OPERATION_CODES, RESOURCE_TYPE_CODES } from '../../../security/authorization/acl-types.ts';
import { flag, name, optional } from '../input-fields.ts';

const principal = () => name('A principal such as User:bob. A name without a type is that of a user.');

const resourceFields = () => ({
  topic: v.optional(name('The name of a topic.')),
  group: v.optional(name('The ID of a group.')),
  transactionalId: v.optional(name('A transactional ID.')),
  cluster: optional(flag(), 'Names the cluster.'),
  resourceType: optional(v.picklist(Object.keys(RESOURCE_TYPE_CODES)), 'The type of the resource in resourceName.'),
  resourceName: v.optional(name('The name of a resource of any type.')),
});

export function aclRuleValidator() {
  const operation = v.picklist(['ALL', ...Object.keys(OPERATION_CODES)]);
  return v.strictObject(
    {
      principal: principal(),
      host: v.optional(name("The client's IP address, a CIDR range, or * for any, which is the default.")),
      permission: optional(v.picklist(['ALLOW', 'DENY']), 'Defaults to ALLOW.'),
      patternType: optional(v.picklist(['LITERAL', 'PREFIXED']), 'Defaults to LITERAL, with which * means all names.'),
      operation: optional(operation, 'An operation on each of the resources.'),
      operations: optional(
        v.config(v.array(operation, 'must be an array'), { abortEarly: true }),
        'Operations on each of the resources.',
      ),
      producer: optional(flag(), 'Write, Describe and Create on topic, and Write and Describe on transactionalId.'),
      consumer: optional(flag(), 'Read and Describe on topic, and Read on group.'),
      ...resourceFields(),
    },
    'must be an object',
  );
}

export function aclFilterValidator() {
  return v.strictObject({ principal: v.optional(principal()), ...resourceFields() });
}

export function aclQueryValidator() {
  return v.strictObject({
    principal: principal(),
    operation: v.pipe(v.picklist(Object.keys(OPERATION_CODES)), v.description('The operation to check.')),
    host: v.optional(name("The client's IP address. Defaults to 127.0.0.1.")),
    ...resourceFields(),
  });
}
