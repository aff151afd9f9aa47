/** The faults from which a schedule draws. A healthy cluster causes each of them too, for example during a rolling restart. */
import type { ChaosExperimentName, ChaosKind } from '../../public/chaos.ts';
import type { FaultRule } from '../../public/faults.ts';

export interface Effect extends Pick<FaultRule, 'when' | 'error' | 'disconnect'> {
  readonly kind: ChaosKind;
}

/** Each lane has its own sequence of faults, so that an API that the application never uses does not block the others. */
export interface Lane {
  readonly apis: readonly string[];
  /** These hit the first requests, because a short test may send only one. */
  readonly opening?: readonly Effect[];
  readonly effects: readonly Effect[];
  /** A multiple of the intensity's pause between two faults of a lane. */
  readonly pauseFactor: number;
  /** Even an idle application sends these requests. */
  readonly isBackground?: true;
}

export function allLanes(): Lane[] {
  const failure = (error: string): Effect => ({ kind: 'error', error });
  const notLeader = failure('NOT_LEADER_OR_FOLLOWER');
  const loading = failure('COORDINATOR_LOAD_IN_PROGRESS');
  const moved: Effect = { kind: 'coordinator-move', error: 'NOT_COORDINATOR' };
  const lost: Effect = { kind: 'lost-response', when: 'after', disconnect: true };
  const timedOut: Effect = { kind: 'lost-response', when: 'after', error: 'REQUEST_TIMED_OUT' };
  const closed: Effect = { kind: 'disconnect', disconnect: true };
  const delay: Effect = { kind: 'delay' };
  const throttle: Effect = { kind: 'throttle', when: 'after' };
  const expiry: Effect = { kind: 'expire-member' };

  const crash = (api: string, when: 'before' | 'after'): Lane => {
    const effects: Effect[] = [{ kind: 'crash', when }];
    return { apis: [api], opening: effects, effects, pauseFactor: 10 };
  };

  // If two lanes are due for one request, the earlier lane gets it.
  return [
    crash('EndTxn', 'before'),
    crash('OffsetCommit', 'before'),
    crash('OffsetCommit', 'after'),
    crash('ShareAcknowledge', 'before'),
    crash('ShareAcknowledge', 'after'),
    {
      apis: ['Produce'],
      opening: [notLeader, lost],
      effects: [notLeader, lost, timedOut, closed, delay, throttle],
      pauseFactor: 1,
    },
    {
      apis: ['OffsetCommit', 'TxnOffsetCommit'],
      effects: [loading, moved, lost, closed, delay, expiry],
      pauseFactor: 1,
    },
    {
      apis: ['AddPartitionsToTxn', 'AddOffsetsToTxn', 'EndTxn'],
      effects: [loading, moved, lost, closed, delay],
      pauseFactor: 2,
    },
    { apis: ['Produce', 'Fetch'], effects: [{ kind: 'leader-change' }, { kind: 'broker-restart' }], pauseFactor: 4 },
    { apis: ['Heartbeat'], effects: [{ kind: 'rebalance', error: 'REBALANCE_IN_PROGRESS' }], pauseFactor: 10 },
    {
      apis: ['Heartbeat', 'ConsumerGroupHeartbeat', 'StreamsGroupHeartbeat', 'ShareGroupHeartbeat'],
      effects: [moved, expiry, delay],
      pauseFactor: 4,
      isBackground: true,
    },
    {
      apis: ['Fetch', 'ShareFetch'],
      effects: [notLeader, closed, delay, delay, throttle],
      pauseFactor: 0.5,
      isBackground: true,
    },
  ];
}

export function allKinds(): ChaosKind[] {
  return [...new Set(allLanes().flatMap(({ effects }) => effects.map(({ kind }) => kind)))].sort();
}

/** The kinds of faults that each experiment uses, in the order of a seeded run. */
export const EXPERIMENT_KINDS: Readonly<Record<ChaosExperimentName, readonly ChaosKind[]>> = {
  'commit-overtakes-output': ['delay', 'crash'],
  'crash-before-commit': ['crash'],
  'lost-write-response': ['lost-response'],
  'retriable-write-error': ['error'],
  'rebalance-in-flight': ['rebalance', 'expire-member'],
  'leader-change': ['leader-change'],
};

export function allExperiments(): ChaosExperimentName[] {
  return Object.keys(EXPERIMENT_KINDS) as ChaosExperimentName[];
}
