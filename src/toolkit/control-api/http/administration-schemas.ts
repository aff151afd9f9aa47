/** The responses about ACLs, users, quotas, transactions and trimmed topics, for the OpenAPI description. */
import * as v from 'valibot';
import { OPERATION_CODES, RESOURCE_TYPE_CODES } from '../../../security/authorization/acl-types.ts';

export function administrationSchemas() {
  const text = v.string();
  const whole = v.pipe(v.number(), v.integer());
  const Acl = v.object({
    principal: text,
    host: text,
    permission: v.picklist(['ALLOW', 'DENY']),
    operation: v.picklist(['ALL', ...Object.keys(OPERATION_CODES)]),
    resourceType: v.picklist(Object.keys(RESOURCE_TYPE_CODES)),
    resourceName: text,
    patternType: v.picklist(['LITERAL', 'PREFIXED']),
  });
  return {
    Acl,
    AclDecision: v.object({
      allowed: v.boolean(),
      reason: v.picklist(['acl', 'no-acl', 'super-user', 'no-authorizer', 'authorizer-function']),
      acl: v.nullable(Acl),
      message: text,
    }),
    ScramUser: v.object({
      name: text,
      credentials: v.array(v.object({ mechanism: v.picklist(['SCRAM-SHA-256', 'SCRAM-SHA-512']), iterations: whole })),
    }),
    ClientQuota: v.object({
      user: v.optional(text),
      clientId: v.optional(text),
      ip: v.optional(text),
      quotas: v.record(text, v.number()),
    }),
    OpenTransaction: v.object({
      transactionalId: v.nullable(text),
      producerId: whole,
      producerEpoch: whole,
      state: text,
      ageMs: v.nullable(whole),
      timeoutMs: v.nullable(whole),
      partitions: v.array(v.object({ topic: text, partition: whole, startOffset: v.nullable(whole) })),
    }),
    TrimmedPartition: v.object({ partition: whole, startOffset: whole, deleted: whole }),
  };
}
