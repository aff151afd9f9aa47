// A service that handles "orders" or requests, on virtual time. With its default habits it is safe.
import type { Service } from '../../../src/toolkit/check/subject.ts';
import type { Traffic } from '../../../src/toolkit/check/traffic.ts';
import { type ModelCluster, ModelProcess, PARTITIONS } from './model-cluster.ts';

type Reaction = 'retries' | 'exits' | 'breaks' | 'skips' | 'stalls' | 'dead-letters' | 'retries-later' | 'parks';

export const HABITS = {
  startMs: 500,
  workMs: 200,
  /** The time between the records of two partitions, in which a client waits for the broker. */
  roundTripMs: 0,
  backoffMs: 1000,
  /** With 0, it commits after each batch. */
  commitMs: 0,
  /** Its library gives up a retriable error after this long. */
  deliveryMs: 120_000,
  /** A batch that takes longer costs its member the place in the group. */
  pollIntervalMs: Infinity,
  /** How long a parked record waits in a file. */
  parkedMs: 45_000,
  writes: ['topic'] as ('row' | 'topic')[],
  /** The topics to which it writes the input with this ID. A topic that is listed twice gets two records. */
  topicsOf: (_id: number): string[] => ['paid'],
  /**
   * The write is a topic, "TOPIC#2" for its second record, or "row". With "retried " before it, only the handler of the
   * retry topic has the bug. The service exits if a write that it has not awaited fails.
   */
  bug: null as readonly [kind: 'unawaited' | 'ignored' | 'committed', write: string] | null,
  /** A write that is not awaited starts this much later. */
  unawaitedMs: 0,
  /** It reads this topic back, each record after `retryMs`. */
  retryTopic: '',
  retryMs: 1000,
  /** Whether an input takes the retry topic although nothing has failed. */
  takesRetry: (_id: number): boolean => false,
  onRetryError: 'exits' as Reaction,
  readsDeadLetters: false,
  isTransactional: false,
  deadLetterTopic: 'orders.dlq',
  awaits: true,
  /** It commits the end of the fetched batch after each record. */
  commitsBatch: false,
  onError: 'exits' as Reaction,
  /** What it does if the lookup of a rate fails. Without this, it makes none. */
  onLookupError: null as Reaction | null,
  /** What it does if its store is down when it starts. Without this, it connects only to write. */
  onStartError: null as 'exits' | 'runs-without' | null,
  /** After a failed write, a process pauses this long before each record. */
  lastingBackoffMs: 0,
  /** A fetch returns this many records, from the first partitions that have any, once a write has failed. */
  batchAfterError: Infinity,
  /** It locks the table until all writes of a record are done. */
  locks: false,
  onNull: 'skips' as Reaction,
  onTerm: 'leaves' as 'leaves' | 'exits' | 'ignores' | 'leaves-and-stays',
  deduplicates: true,
  isStatic: false,
  reverses: false,
  rekeys: false,
  /** The key of an input's second record in a topic. */
  secondKey: '',
  /** With one of these, it takes requests and does not read a topic. */
  endpoint: null as 'direct' | 'outbox' | 'outbox-marks-first' | null,
  table: 'payments',
};

const idOf = (record): number => Number(record.rawHeaders[0][1]);

export class ModelService implements Service {
  exitCount = 0;
  endCount = 0;
  killTime = 0;
  startedMs = 0;
  readonly lastExit = 'code 1';
  readonly lastLines = [];
  /** These outlive a process. */
  readonly rows: string[] = [];
  /** It exits whenever it starts. */
  #isBroken = false;
  readonly #unsent = new Map();
  readonly #storeless = new Set<ModelProcess>();
  readonly #failed = new Set<ModelProcess>();
  readonly #writing = new Set<ModelProcess>();
  readonly #cluster: ModelCluster;
  readonly #habits: typeof HABITS;
  readonly #traffic: Traffic | undefined;
  readonly #processes: (ModelProcess | null)[];

  constructor(cluster: ModelCluster, habits: typeof HABITS, instances: number, traffic: Traffic | undefined) {
    this.#cluster = cluster;
    this.#habits = habits;
    this.#traffic = traffic;
    this.#processes = Array.from({ length: instances }, () => null);
  }

  get isLocked(): boolean {
    return this.#habits.locks && [...this.#writing].some(({ isOver }) => !isOver);
  }

  async keepRunning() {
    for (const [index, old] of this.#processes.entries()) {
      if (old?.isOver === false) continue;
      if (old !== null) this.exitCount++;
      this.#end(index);
      this.#processes[index] = new ModelProcess(this.#cluster.time);
      this.startedMs = this.#cluster.time.nowMs;
      void this.#main(this.#processes[index], index);
    }
  }

  async kill() {
    for (const index of this.#processes.keys()) this.#end(index);
    this.killTime = this.#cluster.time.clock.nowMs();
  }

  async stop(index: number) {
    const { onTerm } = this.#habits;
    if (onTerm.startsWith('leaves')) this.#cluster.remove(this.#processes[index], 'member-left');
    this.#end(index);
    return onTerm === 'leaves' || onTerm === 'exits' ? 'exited' : 'overran';
  }

  /** Resolves to true if the endpoint reports success, and never if its process ends. */
  async request(id: string): Promise<boolean> {
    const [process] = this.#processes;
    const { endpoint, workMs, writes, awaits } = this.#habits;
    if (!process?.memberId || process.isOver) return false;
    await process.sleep(workMs);
    const bytes = Buffer.from(id);
    const record = { key: bytes, value: bytes, rawHeaders: [['id', bytes]], partition: 0 };
    if (writes.includes('row') && !(await this.#save(process, id))) return this.#habits.onError === 'skips';
    if (endpoint !== 'direct') return !!this.#unsent.set(record, 0);
    const { takesRetry, retryTopic } = this.#habits;
    const sent = takesRetry(Number(id))
      ? this.#emit(process, retryTopic, record)
      : this.#publish(process, Number(id), record);
    return !awaits || sent;
  }

  #end(index: number) {
    const process = this.#processes[index];
    if (process === null) return;
    process.isOver = true;
    this.endCount++;
    this.#processes[index] = null;
  }

  async #main(process: ModelProcess, index: number) {
    await process.sleep(this.#habits.startMs);
    process.isOver = this.#isBroken;
    if (process.isOver) return;
    if (this.#habits.onStartError && !(await this.#query(process, 'LOGIN'))) {
      process.isOver = this.#habits.onStartError === 'exits';
      if (process.isOver) return;
      this.#storeless.add(process);
    }
    process.instanceId = this.#habits.isStatic ? `instance-${index}` : null;
    this.#cluster.join(process);
    void this.#relay(process);
    const own = PARTITIONS.filter((partition) => partition % this.#processes.length === index);
    const { endpoint, retryTopic, readsDeadLetters, deadLetterTopic } = this.#habits;
    const topics = new Set([endpoint === null && 'orders', retryTopic, readsDeadLetters && deadLetterTopic]);
    for (const topic of topics) if (topic) void this.#listen(process, topic, own);
  }

  async #listen(process: ModelProcess, topic: string, partitions: number[]) {
    for (;;) {
      await this.#consume(process, topic, partitions);
      await process.sleep(this.#habits.workMs);
      if (!this.#cluster.members.has(process)) this.#cluster.join(process);
    }
  }

  /** Returns when a commit has failed. */
  async #consume(process: ModelProcess, topic: string, partitions: number[]) {
    const [cluster, { commitMs, pollIntervalMs, roundTripMs, reverses, awaits }] = [this.#cluster, this.#habits];
    const committed = (partition: number) => cluster.committed.get(`${topic}-${partition}`) ?? 0;
    const positions = new Map(partitions.map((partition) => [partition, committed(partition)]));
    let [queue, committedMs] = [Promise.resolve(), cluster.time.nowMs];
    for (; ; await process.sleep(100)) {
      const batch = partitions.flatMap((each) => cluster.log(topic, each).slice(positions.get(each)));
      if (this.#failed.has(process)) batch.splice(this.#habits.batchAfterError);
      const deadline =
        batch.length > 0 &&
        cluster.time.schedule(process, Math.min(pollIntervalMs, 1e9), '', () => this.#evict(process));
      for (const record of reverses ? batch.toReversed() : batch) {
        if (roundTripMs > 0 && record === batch.find(({ partition }) => partition === 1))
          await process.sleep(roundTripMs);
        if (topic !== this.#habits.deadLetterTopic || topic === this.#habits.retryTopic)
          queue = queue.then(() => this.#handle(process, record));
        if (awaits) await queue;
        const last = batch.findLast(({ partition }) => partition === record.partition);
        if (this.#habits.commitsBatch) await cluster.commit(process, record, last.offset + 1);
        positions.set(record.partition, Math.max(positions.get(record.partition), record.offset + 1));
      }
      if (deadline) deadline.cancel();
      if (cluster.time.nowMs - committedMs < commitMs) continue;
      committedMs = cluster.time.nowMs;
      for (const [partition, offset] of [...positions].reverse()) {
        if (offset > committed(partition) && (await cluster.commit(process, { topic, partition }, offset))) return;
      }
    }
  }

  #evict(process: ModelProcess) {
    this.#cluster.remove(process, 'member-timed-out');
    this.#cluster.findings[0] = { cause: 'slow-handler', message: 'It overran.', remedy: 'Raise the limit.' };
  }

  async #handle(process: ModelProcess, record) {
    const { workMs, onError, onRetryError, onLookupError, onNull, retryMs, retryTopic, takesRetry } = this.#habits;
    if (record.isRetried) await process.sleep(record.timestamp + retryMs - this.#cluster.time.nowMs);
    await process.sleep(workMs + (this.#failed.has(process) ? this.#habits.lastingBackoffMs : 0));
    if (this.#storeless.has(process)) return;
    if (record.value === null) return void (await this.#attempt(process, record, onNull, async () => false));
    if (!record.isRetried && takesRetry(idOf(record)))
      return void (await this.#attempt(process, record, 'exits', () => this.#emit(process, retryTopic, record)));
    const lookUp = () => this.#query(process, 'SELECT rate');
    if (onLookupError && !(await this.#attempt(process, record, onLookupError, lookUp))) return;
    this.#writing.add(process);
    await this.#attempt(process, record, record.isRetried ? onRetryError : onError, () => this.#write(process, record));
    this.#writing.delete(process);
  }

  /** Returns whether the action has succeeded. */
  async #attempt(process: ModelProcess, record, reaction: Reaction, action: () => Promise<boolean>) {
    const { deadLetterTopic, retryTopic, parkedMs, backoffMs } = this.#habits;
    const diversion = { 'dead-letters': deadLetterTopic, 'retries-later': retryTopic }[reaction];
    while (!(await action())) {
      this.#failed.add(process);
      this.#isBroken ||= reaction === 'breaks';
      if (reaction === 'exits' || reaction === 'breaks') process.isOver = true;
      if (process.isOver || reaction === 'stalls') await new Promise(() => undefined);
      if (reaction === 'parks') this.#unsent.set(record, this.#cluster.time.nowMs + parkedMs);
      if (diversion ? await this.#emit(process, diversion, record) : reaction !== 'retries') return false;
      await process.sleep(backoffMs);
    }
    return true;
  }

  async #write(process: ModelProcess, record): Promise<boolean> {
    const { writes, rekeys } = this.#habits;
    const output = rekeys ? { ...record, key: Buffer.from('other') } : record;
    const save = () => this.#withBug(process, 'row', record, () => this.#save(process, String(idOf(record))));
    for (const each of writes) {
      if (!(await (each === 'row' ? save() : this.#publish(process, idOf(record), output)))) return false;
    }
    return true;
  }

  async #publish(process: ModelProcess, id: number, record): Promise<boolean> {
    const topics = this.#habits.topicsOf(id);
    for (const [index, topic] of topics.entries()) {
      if (!(await this.#emit(process, topic, record, topics.indexOf(topic) < index))) return false;
    }
    return true;
  }

  #emit(process: ModelProcess, topic: string, input, isSecond = false): Promise<boolean> {
    const { retryTopic, isTransactional, secondKey } = this.#habits;
    const value = isSecond ? Buffer.from(`${input.value} again`) : input.value;
    const key = isSecond && secondKey ? Buffer.from(secondKey) : input.key;
    const record = { ...input, key, value, isRetried: topic === retryTopic, isOnce: isTransactional };
    return this.#withBug(process, isSecond ? `${topic}#2` : topic, input, () => this.#send(process, topic, record));
  }

  async #withBug(process: ModelProcess, write: string, input, action: () => Promise<boolean>): Promise<boolean> {
    const [kind, flawed] = this.#habits.bug ?? [];
    if (flawed !== write && !(input.isRetried && flawed === `retried ${write}`)) return action();
    if (kind === 'committed') {
      await this.#cluster.commit(process, input, input.offset + 1);
      return action();
    }
    if (kind === 'ignored') return action().then(() => true);
    void process.sleep(this.#habits.unawaitedMs).then(async () => {
      if (!(await action())) process.isOver = true;
    });
    return true;
  }

  /** Delivers the records of the outbox, and the parked ones that are due. */
  async #relay(process: ModelProcess) {
    const { endpoint } = this.#habits;
    for (; ; await process.sleep(500)) {
      for (const [record, dueMs] of this.#unsent) {
        if (dueMs > this.#cluster.time.nowMs) continue;
        if (endpoint === 'outbox-marks-first') this.#unsent.delete(record);
        if (await (endpoint ? this.#send(process, 'paid', record) : this.#write(process, record)))
          this.#unsent.delete(record);
      }
    }
  }

  async #send(process: ModelProcess, topic: string, record): Promise<boolean> {
    const { time } = this.#cluster;
    for (const endMs = time.nowMs + this.#habits.deliveryMs; ; await process.sleep(300)) {
      const error = await this.#cluster.produce(process, topic, record.partition, record);
      if (error === null) return true;
      if (error === 'UNKNOWN_SERVER_ERROR' || time.nowMs > endMs) return false;
    }
  }

  async #save(process: ModelProcess, id: string): Promise<boolean> {
    return (await this.#query(process, `INSERT INTO ${this.#habits.table} ${id}`)) && this.#apply(id);
  }

  #apply(id: string): true {
    if (!this.#habits.deduplicates || !this.rows.includes(id)) this.rows.push(id);
    return true;
  }

  async #query(process: ModelProcess, text: string): Promise<boolean> {
    await process.sleep(1);
    const action = this.#traffic?.newInspector()(Buffer.from(text), true) ?? 'pass';
    return action === 'hold' ? new Promise(() => undefined) : action === 'pass';
  }
}
