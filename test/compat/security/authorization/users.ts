// Scripts in which one user sends every request. Users with a single operation, or with a single resource type, show exactly which
// ACL each API needs.

import {
  OPERATION_CODES,
  type Operation,
  RESOURCE_TYPE_CODES,
  type ResourceType,
} from '../../../../src/security/authorization/acl-types.ts';
import { versionsOf } from '../../../support/clients/raw-client.ts';
import type { RequestStep, Script } from '../../differential/script.ts';
import { grant, type Rule, resources } from './fixture.ts';
import { cases } from './requests.ts';

const types = Object.keys(RESOURCE_TYPE_CODES) as ResourceType[];
const operations = (Object.keys(OPERATION_CODES) as Operation[]).filter((each) => each !== 'TWO_PHASE_COMMIT');
const nameOf = (constant: string): string => `${constant.toLowerCase().replaceAll('_', '-')}-only`;

/** The user has the name of the script. */
function scriptOf(name: string, rules: readonly Rule[]): Script {
  return { name, steps: [grant(name, ...rules), ...resources, ...cases.map((step) => ({ ...step, user: name }))] };
}

function allOn(name: string, some: readonly ResourceType[]): Script {
  return scriptOf(
    name,
    some.map((type) => ({ operation: 'ALL', type })),
  );
}

/** Every request in every version, from a user without ACLs. */
export const deniedRequests: readonly RequestStep[] = cases.flatMap(({ since = 0, ...step }) =>
  versionsOf(step.api)
    .filter((version) => version >= since && version <= step.version)
    .map((version) => ({ ...step, version, user: 'denied' })),
);

export const denied: Script = { name: 'denied', steps: [...resources, ...deniedRequests] };
export const allowed = allOn('allowed', types);
export const withoutCluster = allOn(
  'without-cluster',
  types.filter((type) => type !== 'CLUSTER'),
);

export const userScripts: readonly Script[] = [
  denied,
  allowed,
  withoutCluster,
  ...operations.map((operation) =>
    scriptOf(
      nameOf(operation),
      types.map((type) => ({ operation, type })),
    ),
  ),
  ...(['TOPIC', 'GROUP', 'CLUSTER', 'TRANSACTIONAL_ID'] as const).map((type) => allOn(nameOf(type), [type])),
];
