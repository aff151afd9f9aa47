import * as v from 'valibot';
import { CHAOS_SEED_MAX } from '../../../base/chaos-seed.ts';
import { integer } from '../../client/checked-input.ts';
import { WAIT_MAX_MS } from '../../client/wait-timeouts.ts';
import { flag, name, noInput, optional, text } from '../input-fields.ts';
import type { NodeOperations } from '../link/cluster-links.ts';
import type { Implementations } from '../operation.ts';
import { assignRun, expireDeadMembers, leaveRun, watchConnections } from './agent.ts';
import { awaitMetadata, quiesceBroker, resumeClients } from './cluster-changes.ts';
import { chaosStatus, describeChaos, finishCrash, startChaos, stopChaos, waitForCrash } from './cluster-chaos.ts';
import { director, lastDirectedRun } from './director.ts';
import { allExperiments, allKinds } from './lanes.ts';
import { partitionsReadFromEnd } from './offset-reset.ts';
import { readLogEnds, readUntestedRanges } from './untested-ranges.ts';

const ofRun = <Fields extends v.ObjectEntries>(fields: Fields) =>
  v.strictObject({ id: name('The ID of the run.'), ...fields });
const timeout = (description: string) => optional(integer(0, WAIT_MAX_MS), description);

const settings = () =>
  v.strictObject({
    seed: optional(integer(0, CHAOS_SEED_MAX), 'The same seed gives the same schedule. Defaults to a random one.'),
    clientId: optional(text(), 'Affects only the clients with this ID.'),
    group: v.optional(name('Affects only this group, and other requests with the client IDs of its members.')),
    topic: v.optional(name('Affects only this topic, and the groups and transactions of its clients.')),
    kinds: optional(
      v.pipe(v.array(v.picklist(allKinds()), 'must be a list of kinds'), v.nonEmpty('must have at least one kind')),
      'The kinds of faults. Defaults to all that the cluster allows.',
    ),
    intensity: optional(v.picklist(['gentle', 'normal', 'harsh']), 'How often faults hit. Defaults to normal.'),
    experiments: optional(
      v.array(v.picklist(allExperiments()), 'must be a list of experiments'),
      'Runs only these experiments, in this order, and no random faults. An empty list only measures the commit interval.',
    ),
    crash: optional(flag(), 'Whether the caller waits for the moments at which to crash the application.'),
  });

export const chaosOperations = {
  startChaos: { input: settings, run: (session, input) => startChaos(session, input) },
  chaosStatus: { input: noInput, run: (session) => chaosStatus(session) },
  describeChaos: { input: () => ofRun({}), run: (session, input) => describeChaos(session, input) },
  stopChaos: {
    input: () =>
      ofRun({
        afterFaults: optional(integer(0), 'Waits until this many faults have hit.'),
        timeoutMs: timeout('How long to wait for them. Defaults to 60000.'),
      }),
    run: (session, input) => stopChaos(session, input),
  },
  waitForCrash: {
    input: () => ofRun({ timeoutMs: timeout('How long to wait for a moment. Defaults to 4000.') }),
    run: (session, input) => waitForCrash(session, input),
  },
  finishCrash: {
    input: () => ofRun({ number: v.pipe(integer(1), v.description('The number of the moment.')) }),
    run: (session, input) => finishCrash(session, input),
  },
} satisfies Implementations;

export const chaosNodeOperations = (): NodeOperations => [
  ...Object.values(director),
  lastDirectedRun,
  assignRun,
  leaveRun,
  partitionsReadFromEnd,
  readLogEnds,
  readUntestedRanges,
  watchConnections,
  expireDeadMembers,
  quiesceBroker,
  resumeClients,
  awaitMetadata,
];
