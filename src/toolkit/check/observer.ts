/** Reads the state of the service from the broker and from its rows. */
import { isOwnClient } from '../../base/client-traits.ts';
import type { ConnectedClient } from '../public/clients.ts';
import type { GroupDetails } from '../public/groups.ts';
import { DISCONNECT_MS, ignoreMissing } from './cluster.ts';
import { isBelow, type Offsets, type Promises } from './feeder.ts';
import type { Input, Outputs } from './outputs.ts';
import { committedOffsets, hasArrived, Progress } from './progress.ts';
import type { CheckSpec } from './spec.ts';
import { POLLS_MIN, type Subject, survived } from './subject.ts';
import { Inconclusive } from './verdict.ts';

/** A query counts as blocked when it has taken this much longer than twice its usual time. */
const BLOCKED_MS = 1000;

/** The rows, and the promises that were read before them. */
interface Reading {
  readonly groups: GroupDetails[];
  readonly promiseOf: Promises;
  readonly lines: string[] | Inconclusive;
}

interface Urgency {
  readonly hasFault: boolean;
  /** The time limit of the check, on the monotonic clock. */
  readonly deadlineMs: number;
}

export class Observer {
  progress: Progress;
  /** The service's clients when it was last connected. */
  clients: readonly ConnectedClient[] = [];
  /** Whether `progress` is out of date, because a query of rows has failed or is still running. */
  isStale = false;
  rowsFailure: Inconclusive | null = null;
  /** The inputs that got a further record when they had already arrived and were promised. */
  readonly lateNumbers = new Set<number>();
  readonly #spec: CheckSpec;
  readonly #subject: Subject;
  readonly #outputs: Outputs;
  #pollsWithOldConnection = 0;
  #query: { readonly startMs: number; readonly reading: Promise<Reading> } | null = null;
  #usualQueryMs = 0;

  constructor(spec: CheckSpec, subject: Subject, outputs: Outputs) {
    this.#spec = spec;
    this.#subject = subject;
    this.#outputs = outputs;
    this.progress = new Progress(spec.delivery, []);
  }

  get hasOldConnection(): boolean {
    return this.#pollsWithOldConnection > 0;
  }

  async groups(): Promise<GroupDetails[]> {
    const { cluster } = this.#subject;
    const described = (await cluster.backend('listGroups', {})).map(({ id }) => cluster.group(id).catch(ignoreMissing));
    return (await Promise.all(described)).flat();
  }

  /** Inputs before `startOffsets` are left out. It is null until input is written. */
  async observe(startOffsets: Offsets | null, urgency: Urgency): Promise<void> {
    const { feeder } = this.#subject;
    const { delivery } = this.#spec;
    await this.#readClients();
    // The promises are read before the outputs, so that a promise never seems to have come first.
    const groups = await this.groups();
    if (startOffsets === null) {
      this.progress = new Progress(delivery, groups);
      return;
    }
    const reading = await this.#awaitRows(groups, urgency);
    this.isStale = reading === null || reading.lines instanceof Inconclusive;
    if (reading === null) return;
    const { lines, promiseOf } = reading;
    this.rowsFailure = lines instanceof Inconclusive ? lines : null;
    if (lines instanceof Inconclusive) return;
    const cases = (await this.#outputs.match(lines, reading.groups)).filter((each) =>
      feeder.redelivers ? !isBelow(each.input, startOffsets) : promiseOf(each.input) !== null || hasArrived(each),
    );
    this.#noteLateRecords(cases);
    this.progress = new Progress(delivery, reading.groups, { cases, promiseOf });
  }

  #noteLateRecords(cases: readonly Input[]): void {
    const repeated = new Map(cases.filter(({ times }) => times > 1).map(({ number, times }) => [number, times]));
    for (const before of this.progress.cases) {
      const hasGrown = hasArrived(before) && (repeated.get(before.number) ?? 0) > before.times;
      if (hasGrown && this.progress.isPromised(before)) this.lateNumbers.add(before.number);
    }
  }

  /**
   * A held write may keep a lock that the query needs, so a fault cannot wait for the query. This then returns null, and a
   * later poll picks up the same query.
   */
  async #awaitRows(groups: GroupDetails[], { hasFault, deadlineMs }: Urgency): Promise<Reading | null> {
    const { clock, timer } = this.#subject.cluster.session;
    const isLeftOver = this.#query !== null && !hasFault;
    this.#query ??= { startMs: clock.monotonicMs(), reading: this.#readRows(groups) };
    const { startMs, reading } = this.#query;
    const endMs = Math.min(deadlineMs, hasFault ? startMs + 2 * this.#usualQueryMs + BLOCKED_MS : Infinity);
    // The time limit may be beyond the range of a timer.
    const waitMs = Math.min(Math.max(0, endMs - clock.monotonicMs()), 2 ** 31 - 1);
    const result = await new Promise<Reading | null>((resolve, reject) => {
      const limit = timer.schedule(waitMs, () => resolve(null));
      void reading.finally(() => limit.cancel()).then(resolve, reject);
    });
    if (result === null) return null;

    this.#query = null;
    // A fault is judged only by what was read after its end.
    if (isLeftOver) return null;
    if (!hasFault) this.#usualQueryMs = clock.monotonicMs() - startMs;
    return result;
  }

  async #readRows(groups: GroupDetails[]): Promise<Reading> {
    const { feeder, numbers, rows, savedRows } = this.#subject;
    const savedLines = (await savedRows?.list()) ?? [];
    const saved = new Set(savedLines instanceof Inconclusive ? [] : numbers.inText(savedLines.join()));
    const promiseOf = feeder.promises({ committed: committedOffsets(this.#spec.delivery, groups), saved });
    const lines = savedLines instanceof Inconclusive ? savedLines : ((await rows?.list()) ?? []);
    return { groups, promiseOf, lines };
  }

  async #readClients(): Promise<void> {
    const { cluster, service } = this.#subject;
    const all = (await cluster.backend('listClients', {})).clients;
    const clients = all.filter(({ softwareName }) => !isOwnClient(softwareName));
    if (clients.length > 0) this.clients = clients;
    const hasOldConnection = clients.some(({ connectedTime }) => connectedTime < service.killTime);
    this.#pollsWithOldConnection = hasOldConnection ? this.#pollsWithOldConnection + 1 : 0;
    const isOverdue = cluster.session.clock.nowMs() - service.killTime > DISCONNECT_MS;
    if (isOverdue && this.#pollsWithOldConnection > POLLS_MIN) throw survived();
  }
}
