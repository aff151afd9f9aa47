const SHARD_COUNT = 64;

/** A map for millions of short keys. A single Map would block the event loop each time that it doubles its table. */
export class ShardedMap<Value> {
  readonly #shards = Array.from({ length: SHARD_COUNT }, () => new Map<string, Value>());

  /** Returns the map in which to get and set this key. */
  shardOf(key: string): Map<string, Value> {
    let hash = 0;
    for (let index = 0; index < key.length; index++) hash = (Math.imul(hash, 31) + key.charCodeAt(index)) | 0;
    return this.#shards[hash & (SHARD_COUNT - 1)]!;
  }
}
