// What each variant of the service must show under chaos.
import type { Client } from './services.ts';
import type { Damage, Trial, TrialSettings } from './trial.ts';

export interface Case extends TrialSettings {
  readonly name: string;
  /** The damage that the variant's bug does, or null for a correct variant. */
  readonly bug: keyof Damage | null;
  /** The number of seeds in the full matrix. */
  readonly seeds: number;
}

function caseOf(variant: string, guarantee: Case['guarantee'], bug: Case['bug']): Case {
  return { name: variant, variant, guarantee, bug, crashes: true, seeds: bug === null ? 50 : 10 };
}

const withoutCrash = (base: Case): Case => ({ ...base, name: `${base.name}, no crash`, crashes: false, seeds: 10 });

const atLeastOnce = caseOf('at-least-once', 'at-least-once', null);
const transactional = caseOf('transactional', 'exactly-once', null);
const noIdempotence = caseOf('no-idempotence', 'exactly-once', 'resent');

export const CASES: readonly Case[] = [
  atLeastOnce,
  transactional,
  caseOf('commit-first', 'at-least-once', 'lost'),
  caseOf('ignored-send', 'at-least-once', 'lost'),
  noIdempotence,
  caseOf('offsets-outside', 'exactly-once', 'reprocessed'),
  // A crash makes both of these repeat records. They differ only in idempotence.
  withoutCrash(noIdempotence),
  withoutCrash(atLeastOnce),
];

export const casesOf = (client: Client): readonly Case[] => (client === 'streams' ? [transactional] : CASES);

/** The verdict counts only if the output topics confirm it, and a bug counts only if it did its own kind of damage. */
export function isAsExpected({ bug, guarantee, crashes }: Case, trial: Trial): boolean {
  if (bug !== null) return trial.verdict === 'OTTLA_DELIVERY_VIOLATED' && trial[bug] > 0;
  const hit = (kind: string) => trial.faults.some((fault) => fault.includes(`, ${kind}: `));
  const wasTested = hit('lost-response') && hit('crash') === crashes;
  const damage = trial.lost + trial.resent + (guarantee === 'exactly-once' ? trial.reprocessed : 0);
  return trial.verdict === 'passed' && wasTested && damage === 0;
}
