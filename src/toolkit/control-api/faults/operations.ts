import * as v from 'valibot';
import { timeoutField } from '../../client/wait-timeouts.ts';
import { noInput } from '../input-fields.ts';
import type { NodeOperations } from '../link/cluster-links.ts';
import type { Implementations } from '../operation.ts';
import {
  hasLostFaults,
  installFault,
  mergeCounts,
  numberMatch,
  releaseFaults,
  removeFaults,
  removeUnverified,
  reportFaults,
} from './broker-faults.ts';
import {
  addFault,
  clearFaults,
  describeFault,
  listFaults,
  releaseFault,
  removeFault,
  verifyFaults,
  waitForFault,
} from './cluster-faults.ts';
import { ruleValidator } from './rule.ts';

const faultId = () => v.pipe(v.string('must be a string'), v.description('The ID of the fault.'));
const onlyId = () => v.strictObject({ id: faultId() });

export const faultOperations = {
  addFault: { input: ruleValidator, run: addFault },
  listFaults: { input: noInput, run: listFaults },
  describeFault: { input: onlyId, run: describeFault },
  waitForFault: {
    input: () =>
      v.strictObject({
        id: faultId(),
        timeoutMs: v.pipe(timeoutField(), v.description('How long to wait for the first hit. Defaults to 4000.')),
      }),
    run: waitForFault,
  },
  releaseFault: { input: onlyId, run: releaseFault },
  removeFault: { input: onlyId, run: removeFault },
  clearFaults: { input: noInput, run: clearFaults },
  verifyFaults: { input: noInput, run: verifyFaults },
} satisfies Implementations;

export const faultNodeOperations: NodeOperations = [
  installFault,
  reportFaults,
  releaseFaults,
  removeFaults,
  removeUnverified,
  numberMatch,
  mergeCounts,
  hasLostFaults,
];
