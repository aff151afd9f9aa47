/** Holds the requests to each dependency for longer than the commit interval, then kills the service and drops them. */
import { bypassed, type Dependency } from '../dependency.ts';
import { type Experiment, type Plan, type Round, roundsByInput } from '../experiment.ts';
import { hasArrived } from '../progress.ts';
import type { Target } from '../traffic.ts';
import type { Trial } from '../trial.ts';
import { holdMs, injectIntoBatch } from '../write-faults.ts';

export const dependencyHold: Experiment = {
  name: 'dependency-hold',
  occasion: 'when it crashes during a write',
  plan,
  holdsWrites: true,
};

function plan(trial: Trial): Plan {
  const { dependencies, rows } = trial;
  if (dependencies.length === 0) return null;
  let hasBlockedInput = false;
  const hold = (dependency: Dependency, target: Target, isOptional: boolean): Round => ({
    isOptional,
    async run() {
      const course = { durationMs: holdMs(trial), kill: 'always', isOptional } as const;
      const outcome = await injectIntoBatch(trial, dependency, { ...target, action: 'hold' }, course);
      const { lastSpared, lastOfBatch, isMet } = outcome;
      const batch = trial.progress.cases.filter(({ number }) => number > lastSpared && number <= lastOfBatch);
      hasBlockedInput ||= isMet && (batch.length === 0 || !batch.every(hasArrived));
      return outcome;
    },
    diagnose: ({ remedyFor }) => ({
      observed: `it commits offsets before its write to ${dependency.name} has finished`,
      remedy: remedyFor('dependency-hold'),
    }),
  });
  return {
    rounds: dependencies.flatMap((dependency) => {
      const byTarget = dependency.traffic.targets
        .filter(({ kind }) => kind !== 'after-login')
        .map((target, index) => hold(dependency, target, index > 0));
      return [...byTarget, ...byTarget.slice(0, 1).flatMap((round) => roundsByInput(trial, round))];
    }),
    verify() {
      if (rows !== null && !hasBlockedInput)
        throw bypassed(dependencies, 'its rows arrived even while the proxy held its requests');
    },
  };
}
