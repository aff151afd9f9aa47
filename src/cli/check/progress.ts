/** How far the service has got with its input at one moment. */
import { groupedBy } from '../../base/grouped-by.ts';
import { partitionName } from '../../toolkit/client/admin/phrases.ts';
import { Comparison } from '../../toolkit/client/delivery/comparison.ts';
import type { Case } from '../../toolkit/client/delivery/ledger.ts';
import type { Place } from '../../toolkit/client/delivery/record-path.ts';
import { Reader } from '../../toolkit/client/records/reader.ts';
import type { Session } from '../../toolkit/control-api/session.ts';
import type { GroupDetails } from '../../toolkit/public/groups.ts';
import type { CheckArguments } from './check-arguments.ts';
import type { Offsets } from './feeder.ts';

export function isBelow(place: Place, offsets: Offsets): boolean {
  return place.offset < (offsets.get(partitionName(place)) ?? 0);
}

export const hasArrived = ({ outputCount }: Case): boolean => outputCount > 0;

export class Progress {
  readonly comparison: Comparison;
  /** The groups that read an input topic. */
  readonly groups: readonly GroupDetails[];
  /** The lowest offsets that those groups have committed. */
  readonly committed: Offsets = new Map();
  /** The inputs that need an output. */
  cases: Case[] = [];
  readonly #session: Session;
  readonly #delivery: CheckArguments['delivery'];

  constructor(session: Session, delivery: CheckArguments['delivery'], groups: readonly GroupDetails[]) {
    this.#session = session;
    this.#delivery = delivery;
    this.comparison = new Comparison(session, delivery);
    const readers = groups.filter(({ partitions }) => partitions.some(({ topic }) => delivery.from.includes(topic)));
    // A service may use a new group each time it starts, or may commit without ever joining.
    const active = readers.filter(({ members }) => members.length > 0);
    this.groups = active.length > 0 ? active : readers;
    for (const each of this.groups.flatMap(({ partitions }) => partitions)) {
      const name = partitionName(each);
      if (each.committedOffset !== null)
        this.committed.set(name, Math.min(each.committedOffset, this.committed.get(name) ?? Infinity));
    }
  }

  async read(startOffsets: Offsets, ids: readonly string[]): Promise<void> {
    for (const topic of this.#delivery.from) {
      const reader = await Reader.open(this.#session, { topic });
      await this.comparison.readInputs({
        get isCaughtUp() {
          return reader.isCaughtUp;
        },
        poll: async () => (await reader.poll()).filter((record) => !isBelow(record, startOffsets)),
      });
    }
    for (const topic of this.#delivery.to)
      await this.comparison.readOutputs(await Reader.open(this.#session, { topic }));
    await this.comparison.readIds(ids);
    this.cases = this.comparison.cases();
  }

  get byPartition(): Case[][] {
    return [...groupedBy(this.cases, ({ input }) => partitionName(input)).values()];
  }

  get arrivedCount(): number {
    return this.cases.filter(hasArrived).length;
  }

  /** The largest number of inputs that follow the last one of a partition to have arrived. */
  get backlog(): number {
    return Math.max(0, ...this.byPartition.map((cases) => cases.length - 1 - cases.findLastIndex(hasArrived)));
  }

  get isCommitAhead(): boolean {
    return this.cases.some((each) => isBelow(each.input, this.committed) && !hasArrived(each));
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
    const work = ({ input, outputCount }: Case): number =>
      Math.min(outputCount, 3) + Number(isBelow(input, this.committed));
    return this.cases.reduce((sum, each) => sum + (isBelow(each.input, offsets) ? work(each) : 0), 0);
  }
}
