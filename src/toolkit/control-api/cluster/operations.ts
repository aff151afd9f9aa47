import { errors } from '../../../wire/errors.ts';
import type { FaultChoices } from '../../public/cluster.ts';
import { checkWhole } from '../brokers/recover.ts';
import { REGISTRY_API } from '../faults/matching.ts';
import { subjectKeysOf } from '../faults/request-subjects.ts';
import { apiExemption } from '../faults/rule.ts';
import { noInput } from '../input-fields.ts';
import type { NodeOperations } from '../link/cluster-links.ts';
import type { Implementations } from '../operation.ts';
import type { Session } from '../session.ts';
import { listAssignedMembers } from './assigned-members.ts';
import { describeCluster, listPartitions, readTraffic } from './cluster-status.ts';

export const clusterOperations = {
  describeCluster: { input: noInput, run: describeCluster },
  listPartitions: { input: noInput, run: listPartitions },
  faultChoices: { input: noInput, run: faultChoices },
} satisfies Implementations;

export const clusterNodeOperations: NodeOperations = [listAssignedMembers, readTraffic, checkWhole];

async function faultChoices({ cluster }: Session): Promise<FaultChoices> {
  return {
    apis: [...cluster.home.apis.values()]
      .filter(({ name }) => apiExemption(name) === null)
      .map(({ name, request }) => ({ name, matchers: subjectKeysOf(request) }))
      .concat({ name: REGISTRY_API, matchers: [] })
      .sort((a, b) => (a.name < b.name ? -1 : 1)),
    errors: Object.keys(errors)
      .filter((name) => name !== 'NONE')
      .sort(),
  };
}
