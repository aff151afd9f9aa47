/**
 * Resets the requests to each dependency: first each kind that an input causes, and at the end of the check all of them.
 *
 * Neither replaces the other. A pool can wait out a whole outage, which hides what the service does with a failed write.
 * The aimed rounds spare a request without an input's ID, such as the lookup of a rate.
 */
import type { Dependency } from '../dependency.ts';
import { type Experiment, type Round, roundsByInput, STORES_FAILURES } from '../experiment.ts';
import type { Target } from '../traffic.ts';
import type { Trial } from '../trial.ts';
import { dependencyDestination, injectIntoBatch, onDependency, REJECTION_MS, sustain } from '../write-faults.ts';

const VARIATION_MS = 3000;
const EVERY_REQUEST: Target = { kind: 'any', skip: 0 };

export const dependencyReset: Experiment = {
  name: 'dependency-reset',
  occasion: 'when a write to a dependency fails',
  plan(trial) {
    const used = trial.dependencies.filter(({ traffic }) => traffic.targets.length > 0);
    if (used.length === 0) return null;
    const rounds = used.flatMap((each) => {
      const byTarget = each.traffic.targets.map((target, index) => aimed(trial, each, target, index > 0));
      return [...byTarget, ...roundsByInput(trial, byTarget[0]!)];
    });
    return { rounds, lastRounds: used.map((each) => outage(trial, each)) };
  },
  mayStopService: true,
};

function aimed(trial: Trial, dependency: Dependency, target: Target, isOptional: boolean): Round {
  // Without an input's ID in it, a request may as well be a lookup.
  const request = target.kind === 'id' || target.kind === 'commit' ? 'write' : 'request';
  const durationMs = isOptional && target.kind !== 'after-login' ? VARIATION_MS : REJECTION_MS;
  const course = { durationMs, kill: 'if-overtaken', isOptional } as const;
  return {
    isOptional,
    destination: dependencyDestination(dependency, target),
    run: () => injectIntoBatch(trial, dependency, { ...target, action: 'reset' }, course),
    diagnose: ({ remedyFor }) => ({
      observed: `it goes on after a ${request} to ${dependency.name} has failed`,
      remedy: remedyFor('dependency-reset'),
    }),
  };
}

function outage(trial: Trial, dependency: Dependency): Round {
  let hasRun = false;
  return {
    parkedMs: trial.spec.timeoutMs,
    destination: dependencyDestination(dependency, EVERY_REQUEST),
    async run() {
      const fault = onDependency(dependency, { ...EVERY_REQUEST, action: 'reset', lastSpared: 0 });
      // A service may handle the error of an open connection, but not that of a new one.
      dependency.proxy.dropConnections();
      // A process that never reconnects has sent nothing in the first attempt, but a new one must connect.
      if (hasRun) await trial.crash();
      hasRun = true;
      const effect = `${dependency.name} was down`;
      const course = {
        effect,
        durationMs: REJECTION_MS,
        isFixed: true,
        coversRestart: true,
        kill: 'if-overtaken',
        isOptional: true,
      } as const;
      const outcome = await sustain(trial, fault, course);
      return outcome.isMet ? outcome : { isMet: false, description: `It sent nothing while ${effect}.` };
    },
    diagnose: ({ remedyFor }) => ({
      observed: `it skips records while ${dependency.name} is down`,
      remedy: `It survived the failure of its write, so look at its other requests, such as a lookup or a new connection, and at what it does if ${dependency.name} is down when it starts. ${remedyFor('dependency-reset')} ${STORES_FAILURES}`,
    }),
  };
}
