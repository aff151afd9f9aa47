/** How far the service has got with its input at one moment. */

import type { Case } from '../client/delivery/ledger.ts';
import { partitionName } from '../client/phrases.ts';
import type { GroupDetails, GroupPartition } from '../public/groups.ts';
import { isBelow, type Offsets, type Promises } from './feeder.ts';
import type { Input } from './outputs.ts';
import type { Delivery } from './spec.ts';

export const hasArrived = ({ times }: Input): boolean => times > 0;

function readersOf({ from }: Delivery, groups: readonly GroupDetails[]): GroupDetails[] {
  const readers = groups.filter(({ partitions }) => partitions.some(({ topic }) => from.includes(topic)));
  // A service may use a new group each time it starts, or may commit without ever joining.
  const active = readers.filter(({ members }) => members.length > 0);
  return active.length > 0 ? active : readers;
}

/** Returns the lowest offsets that the groups which read an input topic have committed. */
export function committedOffsets(delivery: Delivery, groups: readonly GroupDetails[]): Offsets {
  const committed: Offsets = new Map();
  for (const each of readersOf(delivery, groups).flatMap(({ partitions }) => partitions)) {
    const name = partitionName(each);
    if (each.committedOffset !== null)
      committed.set(name, Math.min(each.committedOffset, committed.get(name) ?? Infinity));
  }
  return committed;
}

export class Progress {
  /** The groups that read an input topic. */
  readonly groups: readonly GroupDetails[];
  readonly committed: Offsets;
  /** The partitions that the service reads from topics that were not named, such as a retry topic. */
  readonly detours: readonly GroupPartition[];
  /** The inputs that need an output. */
  readonly cases: readonly Input[];
  readonly byPartition: readonly (readonly Input[])[];
  readonly promiseOf: Promises;

  constructor(
    delivery: Delivery,
    groups: readonly GroupDetails[],
    { cases = [], promiseOf = () => null }: { cases?: Input[]; promiseOf?: Promises } = {},
  ) {
    const named = [...delivery.from, ...delivery.to];
    this.groups = readersOf(delivery, groups);
    this.committed = committedOffsets(delivery, groups);
    this.detours = groups.flatMap(({ partitions }) => partitions).filter(({ topic }) => !named.includes(topic));
    this.cases = cases;
    this.byPartition = [...Map.groupBy(cases, ({ input }) => partitionName(input)).values()];
    this.promiseOf = promiseOf;
  }

  isPromised({ input }: Case): boolean {
    return this.promiseOf(input) !== null;
  }

  get arrivedCount(): number {
    return this.cases.filter(hasArrived).length;
  }

  /** The largest number of inputs that follow the last one of a partition to have arrived. */
  get backlog(): number {
    return Math.max(0, ...this.byPartition.map((cases) => cases.length - 1 - cases.findLastIndex(hasArrived)));
  }

  /** The inputs that are promised, although they have not arrived and wait in no step. */
  get overtaken(): Input[] {
    return this.cases.filter((each) => !hasArrived(each) && !each.isParked && this.isPromised(each));
  }

  get isOvertaken(): boolean {
    return this.overtaken.length > 0;
  }

  /** Whether an input is missing although a later one of its partition has arrived. */
  get hasGap(): boolean {
    return this.byPartition.some((cases) => !cases.slice(0, cases.findLastIndex(hasArrived) + 1).every(hasArrived));
  }

  get memberIds(): string[] {
    return this.groups.flatMap(({ members }) => members.map(({ memberId }) => memberId));
  }

  get isStable(): boolean {
    return this.groups.every(({ state, members }) => state === 'Stable' || members.length === 0);
  }

  /** Whether an input at or after these offsets has arrived from every partition. */
  hasPassed(offsets: Offsets): boolean {
    return this.byPartition.every((cases) => cases.some((each) => hasArrived(each) && !isBelow(each.input, offsets)));
  }

  /** Grows while the service works towards these offsets, even if it only repeats work. */
  workBelow(offsets: Offsets): number {
    // Repeats count only up to a limit, so that a service that repeats one record forever still times out.
    const work = (each: Input): number => Math.min(each.times, 3) + Number(this.isPromised(each));
    return this.cases.reduce((sum, each) => sum + (isBelow(each.input, offsets) ? work(each) : 0), 0);
  }
}
