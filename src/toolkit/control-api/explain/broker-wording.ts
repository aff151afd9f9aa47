/** Words the facts of broker-causes.ts. */
import { counted, quoted } from '../../../base/phrases.ts';
import { remedyWith } from '../../client/findings/finding-text.ts';
import type { Finding } from '../../public/explain.ts';
import type { BrokerPause } from './broker-causes.ts';
import type { FullDisk } from './evidence.ts';
import type { GroupCase } from './group-case.ts';
import { duration } from './wording.ts';

/** A fault may be intended, so it is a note. */
export function fullDisk({ nodeId, freeBytes, isSimulated }: FullDisk): Finding {
  const effect = 'so it cannot store records, offsets or the members of a group';
  if (isSimulated) {
    return {
      cause: 'disk-full',
      problem: false,
      message: `A fault has filled the disk of broker ${nodeId}, ${effect}.`,
      ...remedyWith('If the fault is not intended, remove it.', 'To see the faults, run', ['fault', 'list']),
    };
  }
  return {
    cause: 'disk-full',
    problem: true,
    message: `The disk of broker ${nodeId} is full (${counted(freeBytes, 'byte')} free), ${effect}.`,
    remedy: 'Free space on the disk of its data directory. The broker then continues without a restart.',
  };
}

export function brokerPause({ id, nowMs }: GroupCase, { durationMs, endMs, timeoutCount }: BrokerPause): Finding {
  const effect =
    timeoutCount === 0
      ? `group ${quoted(id)} may not have resumed yet`
      : `${counted(timeoutCount, 'member')} of group ${quoted(id)} timed out, and records may repeat`;
  return {
    cause: 'broker-paused',
    problem: false,
    message: `The broker was paused for at least ${duration(durationMs)} until ${duration(Math.max(0, nowMs - endMs))} ago, so ${effect}.`,
    remedy:
      'The consumers need no change, and rejoin by themselves. Sleep, SIGSTOP, a debugger or an overloaded machine causes such a pause.',
  };
}
