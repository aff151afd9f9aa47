/** What the requests of a run show of the application: which writes are its output, and when it commits. */
import { remember, type Sighting } from './sighting.ts';

const GAPS_MAX = 9;

/** What a caller knows of the application, which then need not be guessed from its requests. */
export interface Application {
  readonly inputs: readonly string[];
  readonly outputs: readonly string[];
  /** The groups that read the inputs. */
  readonly groups: readonly string[];
  /** It was measured without faults, which would have lengthened it. */
  readonly commitIntervalMs?: number | undefined;
}

const topicOf = (partition: string): string => partition.slice(0, partition.lastIndexOf('-'));

export class Workload {
  hasWritten = false;
  hasUncommittedOutput = false;
  /** The latest commit, or else the first request that named a group. */
  consumer: Sighting | null = null;
  #commitsInTransactions = false;
  readonly #readers = new Map<string, { readonly clientId: string; readonly topic: string }>();
  /** These two are keyed by group and partition. */
  readonly #offsets = new Map<string, number>();
  readonly #advancedAtMs = new Map<string, number>();
  #gapsMs: number[] = [];
  readonly #skippable = new Map<string, Set<string>>();
  readonly #application: Application | undefined;

  constructor(application?: Application) {
    this.#application = application;
  }

  /** Whether a crash or a rebalance would make a group skip input. It defaults to the group that committed last. */
  wouldSkipInput(group = this.consumer?.group): boolean {
    return (this.#skippable.get(group ?? '')?.size ?? 0) > 0;
  }

  /** The median time between two commits that advanced the same partition. */
  get commitIntervalMs(): number | null {
    return this.#gapsMs.toSorted((a, b) => a - b)[this.#gapsMs.length >> 1] ?? null;
  }

  /** A write to a consumed topic is a test's input, unless its client consumes another topic. */
  isOutput({ api, topic, topics = [], clientId }: Sighting): boolean {
    if (api !== 'Produce') return false;
    if (this.#application !== undefined) return this.#application.outputs.some((each) => topics.includes(each));
    const readers = [...this.#readers.values()];
    return (
      readers.every((each) => each.topic !== topic) ||
      readers.some((each) => each.clientId === clientId && each.topic !== topic)
    );
  }

  advances(sighting: Sighting): boolean {
    const { api, group } = sighting;
    return (
      api === 'ShareAcknowledge' ||
      this.#workOf(sighting).some(([key, offset]) => offset > (this.#offsets.get(`${key} ${group}`) ?? 0))
    );
  }

  /** Whether the request would make work final. The first commit that a run sees may only repeat old offsets. */
  completesWork(sighting: Sighting): boolean {
    if (sighting.api === 'EndTxn') return this.#commitsInTransactions;
    return this.advances(sighting) && (this.hasWritten || this.#offsets.size > 0);
  }

  saw(sighting: Sighting): void {
    const { api, clientId, topic, group } = sighting;
    // A retry topic may never get a record, and so never a commit.
    const skippable = sighting.skippable?.filter((each) => this.#application?.inputs.includes(topicOf(each)) ?? true);
    if (group !== undefined && skippable !== undefined) remember(this.#skippable, group, new Set(skippable));
    if (group !== undefined && (this.consumer === null || this.advances(sighting))) this.consumer = sighting;
    if (api !== 'Produce' && api !== 'AddPartitionsToTxn' && topic !== undefined && !api.endsWith('Heartbeat'))
      remember(this.#readers, `${topic} ${clientId}`, { clientId, topic });
  }

  applied(sighting: Sighting, nowMs: number): void {
    if (this.isOutput(sighting)) this.hasWritten = this.hasUncommittedOutput = true;
    this.#commitsInTransactions ||= sighting.api === 'TxnOffsetCommit';
    let gapMs = Number.POSITIVE_INFINITY;
    const advance = (key: string): void => {
      gapMs = Math.min(gapMs, nowMs - (this.#advancedAtMs.get(key) ?? Number.NEGATIVE_INFINITY));
      remember(this.#advancedAtMs, key, nowMs);
      this.hasUncommittedOutput = false;
    };
    if (sighting.api === 'ShareAcknowledge') advance(`${sighting.nodeId} ${sighting.group}`);
    for (const [partition, offset] of this.#workOf(sighting)) {
      const key = `${partition} ${sighting.group}`;
      if (offset > (this.#offsets.get(key) ?? 0)) advance(key);
      remember(this.#offsets, key, offset);
      if (sighting.api === 'OffsetCommit') this.#skippable.get(sighting.group ?? '')?.delete(partition);
    }
    if (Number.isFinite(gapMs)) this.#gapsMs = [...this.#gapsMs, Math.round(gapMs)].slice(-GAPS_MAX);
  }

  /** An application may also read its own output, and those commits make none of its work final. */
  #workOf({ offsets = [] }: Sighting): NonNullable<Sighting['offsets']> {
    return offsets.filter(([partition]) => !this.#application?.outputs.includes(topicOf(partition)));
  }

  /** A gap that spans a hold, a crash or a rebalance is not the application's own interval. */
  interrupt(): void {
    this.#advancedAtMs.clear();
    this.hasUncommittedOutput = false;
  }
}
