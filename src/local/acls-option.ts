/** Checks the `acls` option, and reads the files of `--acl-file`. */
import { runToCompletion } from '../base/steps.ts';
import { rejectSeeds } from '../node/startup-seeds.ts';
import { checked } from '../toolkit/client/checked-input.ts';
import { aclRuleValidator } from '../toolkit/control-api/security/acl-fields.ts';
import { expandRules } from '../toolkit/control-api/security/acl-rules.ts';
import type { Acl, AclRule } from '../toolkit/public/security.ts';
import { readAclFile } from './acl-file.ts';
import { invalidOption } from './checked-options.ts';
import type { GivenOptions } from './start/given-options.ts';

/** Throws a StartError. */
export function aclsOption({ acls = [], aclFiles = [], authorizer }: GivenOptions): Acl[] {
  if (!Array.isArray(acls)) {
    throw invalidOption("'acls' must be an array, such as [{ principal: 'bob', producer: true, topic: 'orders' }]");
  }
  if (authorizer !== undefined) {
    throw invalidOption('acls and authorizer cannot be combined, because the authorizer function replaces ACLs');
  }
  const schema = aclRuleValidator();
  const placeOf = (index: number): string => (index < acls.length ? `acls[${index}]` : '--acl-file');
  try {
    const rules = Array.from(acls, (rule, index) => checked(placeOf(index), schema, rule) as AclRule);
    // All ACLs are added in one request, so the limits apply to their sum.
    const inFiles = aclFiles.flatMap((path) => readAclFile(path, 'add'));
    return runToCompletion(expandRules([...rules, ...inFiles], { purpose: 'add', placeOf }));
  } catch (error) {
    return rejectSeeds(error);
  }
}
