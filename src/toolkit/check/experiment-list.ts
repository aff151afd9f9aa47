/** The experiments with faults, in the order in which they run. */
import type { Experiment } from './experiment.ts';
import { commitOvertakesOutput } from './experiments/commit-overtakes-output.ts';
import { crashAfterCommit } from './experiments/crash-after-commit.ts';
import { crashBeforeCommit } from './experiments/crash-before-commit.ts';
import { dependencyHold } from './experiments/dependency-hold.ts';
import { dependencyReset } from './experiments/dependency-reset.ts';
import { instanceRestart } from './experiments/instance-restart.ts';
import { leaderChange } from './experiments/leader-change.ts';
import { lostWriteResponse } from './experiments/lost-write-response.ts';
import { poison } from './experiments/poison.ts';
import { rebalanceInFlight } from './experiments/rebalance-in-flight.ts';
import { responseOvertakesOutput } from './experiments/response-overtakes-output.ts';
import { retriableWriteError } from './experiments/retriable-write-error.ts';
import { slowWrites } from './experiments/slow-writes.ts';
import { tombstone } from './experiments/tombstone.ts';
import { writeOutage } from './experiments/write-outage.ts';
import { writeRejected } from './experiments/write-rejected.ts';

export const EXPERIMENTS: readonly Experiment[] = [
  // The usual bugs of an endpoint show in this one round.
  responseOvertakesOutput,
  dependencyHold,
  dependencyReset,
  commitOvertakesOutput,
  slowWrites,
  retriableWriteError,
  lostWriteResponse,
  writeOutage,
  crashAfterCommit,
  crashBeforeCommit,
  rebalanceInFlight,
  instanceRestart,
  leaderChange,
  poison,
  tombstone,
  // This is last, because a correct service may be unable to work afterwards.
  writeRejected,
];
