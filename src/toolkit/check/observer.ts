/** Reads the state of the service from the broker and from its rows. */
import { Comparison } from '../client/delivery/comparison.ts';
import type { ConnectedClient } from '../public/clients.ts';
import { TestkitError } from '../public/errors.ts';
import type { GroupDetails } from '../public/groups.ts';
import { DISCONNECT_MS } from './cluster.ts';
import { isBelow, type Offsets } from './feeder.ts';
import type { Outputs } from './outputs.ts';
import { committedOffsets, hasArrived, Progress } from './progress.ts';
import type { CheckSpec } from './spec.ts';
import { POLLS_MIN, type Subject, survived } from './subject.ts';
import { Inconclusive } from './verdict.ts';

export class Observer {
  progress: Progress;
  /** The service's clients when it was last connected. */
  clients: readonly ConnectedClient[] = [];
  /** While a query of rows fails, `progress` is out of date. */
  rowsFailure: Inconclusive | null = null;
  readonly #spec: CheckSpec;
  readonly #subject: Subject;
  readonly #outputs: Outputs;
  #pollsWithOldConnection = 0;

  /** Throws a TestkitError if an expression is not valid. */
  constructor(spec: CheckSpec, subject: Subject, outputs: Outputs) {
    this.#spec = spec;
    this.#subject = subject;
    this.#outputs = outputs;
    this.progress = new Progress(spec.delivery, [], { comparison: this.#newComparison() });
  }

  get hasOldConnection(): boolean {
    return this.#pollsWithOldConnection > 0;
  }

  async groups(): Promise<GroupDetails[]> {
    const { backend } = this.#subject.cluster;
    const described = (await backend('listGroups', {})).map(({ id }) =>
      backend('describeGroup', { group: id }).catch(ignoreMissing),
    );
    return (await Promise.all(described)).flat();
  }

  /** Inputs before `startOffsets` are left out. It is null until input is written. */
  async observe(startOffsets: Offsets | null): Promise<void> {
    const { feeder, numbers, rows, savedRows } = this.#subject;
    const { delivery } = this.#spec;
    await this.#readClients();
    // The promises are read before the outputs, so that a promise never seems to have come first.
    const groups = await this.groups();
    const comparison = this.#newComparison();
    if (startOffsets === null) {
      this.progress = new Progress(delivery, groups, { comparison });
      return;
    }
    const savedLines = (await savedRows?.list()) ?? [];
    const saved = new Set(savedLines instanceof Inconclusive ? [] : numbers.inText(savedLines.join()));
    const promiseOf = feeder.promises({ committed: committedOffsets(delivery, groups), saved });
    const lines = savedLines instanceof Inconclusive ? savedLines : ((await rows?.list()) ?? []);
    this.rowsFailure = lines instanceof Inconclusive ? lines : null;
    if (lines instanceof Inconclusive) return;
    const inputs = (await feeder.inputs()).filter((record) => !isBelow(record, startOffsets));
    const all = await this.#outputs.match(comparison, inputs, lines);
    const cases = all.filter((each) => feeder.redelivers || promiseOf(each.input) !== null || hasArrived(each));
    this.progress = new Progress(delivery, groups, { comparison, cases, promiseOf });
  }

  async #readClients(): Promise<void> {
    const { cluster, service } = this.#subject;
    const all = (await cluster.backend('listClients', {})).clients;
    const clients = all.filter(({ softwareName }) => softwareName !== 'ottla');
    if (clients.length > 0) this.clients = clients;
    const hasOldConnection = clients.some(({ connectedTime }) => connectedTime < service.killTime);
    this.#pollsWithOldConnection = hasOldConnection ? this.#pollsWithOldConnection + 1 : 0;
    const isOverdue = cluster.session.clock.nowMs() - service.killTime > DISCONNECT_MS;
    if (isOverdue && this.#pollsWithOldConnection > POLLS_MIN) throw survived();
  }

  #newComparison(): Comparison {
    return new Comparison(this.#subject.cluster.session, this.#spec.delivery);
  }
}

export function ignoreMissing(error: unknown): [] {
  if (error instanceof TestkitError && error.code === 'OTTLA_NOT_FOUND') return [];
  throw error;
}
