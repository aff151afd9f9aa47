/** Checks the `acls` option of `Broker.start`. */
import { runToCompletion } from '../base/steps.ts';
import { authorizerSettings } from '../config/definitions/authorizer-settings.ts';
import { rejectSeeds } from '../node/startup-seeds.ts';
import { checked } from '../toolkit/client/checked-input.ts';
import { aclRuleValidator } from '../toolkit/control-api/security/acl-fields.ts';
import { expandRules } from '../toolkit/control-api/security/acl-rules.ts';
import type { Acl, AclRule } from '../toolkit/public/security.ts';
import type { BrokerOptions } from './broker-options.ts';
import { invalidOption } from './checked-options.ts';

/** `settings` are those of the `config` option. Throws a StartError. */
export function aclsOption({ acls, acl, authorizer }: BrokerOptions, settings: ReadonlyMap<string, string>): Acl[] {
  if (acls === undefined) return [];
  if (!Array.isArray(acls)) {
    throw invalidOption("'acls' must be an array, such as [{ principal: 'bob', producer: true, topic: 'orders' }]");
  }
  if (authorizer !== undefined) {
    throw invalidOption('acls and authorizer cannot be combined, because the authorizer function replaces ACLs');
  }
  if (acl !== true && !authorizerSettings(settings).enforcesAcls) {
    throw invalidOption(
      "'acls' would not be enforced. Set 'acl' to true and give 'users', or set authorizer.class.name",
    );
  }
  const schema = aclRuleValidator();
  const placeOf = (index: number): string => `acls[${index}]`;
  try {
    const rules = Array.from(acls, (rule, index) => checked(placeOf(index), schema, rule) as AclRule);
    return runToCompletion(expandRules(rules, { purpose: 'add', placeOf }));
  } catch (error) {
    return rejectSeeds(error);
  }
}
