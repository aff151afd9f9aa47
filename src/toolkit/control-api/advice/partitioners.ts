/** Finds the producers of a topic that disagree about where a key belongs. */
import { quoted } from '../../../base/phrases.ts';
import type { Steps } from '../../../base/steps.ts';
import type { Advice } from '../../public/delivery.ts';
import type { ClientIdentity } from './libraries.ts';
import type { KeyPlacement, ProducerKeys } from './log-evidence.ts';
import { remedyFor } from './remedies.ts';

/** With two partitions, this many keys match a hash function by chance once in a million times. */
const RECOGNIZED_KEYS_MIN = 20;

interface Producer {
  readonly clientId: string;
  /** Only the keys that it always wrote to the same partition. */
  readonly keys: ReadonlyMap<string, KeyPlacement>;
  /** The hash function that explains all of its keys, if there are enough of them. */
  readonly hash: 'murmur2' | 'crc32' | undefined;
}

interface Write extends KeyPlacement {
  readonly clientId: string;
}

/** The Java client's murmur2 is the common ground, so the entries name the clients that depart from it. */
export function* partitionerAdvice(
  topic: string,
  sampled: readonly ProducerKeys[],
  identify: (clientId: string) => ClientIdentity | null,
): Steps<Advice[]> {
  const [partitionCount, otherCount] = new Set(sampled.map((each) => each.partitionCount));
  // Adding partitions moves keys even if all producers agree.
  if (partitionCount === undefined || otherCount !== undefined) return [];

  const producers: Producer[] = [];
  for (const [clientId, parts] of Map.groupBy(sampled, (each) => each.clientId)) {
    producers.push(
      yield* producerOf(
        clientId,
        parts.flatMap(({ keys }) => keys),
        partitionCount,
      ),
    );
  }
  const writes = yield* writesByKey(producers);

  const standard = producers.find(({ hash }) => hash === 'murmur2');
  const place = ({ partition, offset }: KeyPlacement): string => `partition ${partition} (offset ${offset})`;
  const advice: Advice[] = [];

  for (const { clientId, keys, hash } of producers) {
    let evidence: string | undefined;
    for (const [key, own] of keys) {
      yield;
      if (own.partition === own.murmur2 % partitionCount) continue;
      const other = writes.get(key)?.find(({ partition }) => partition !== own.partition);
      if (other !== undefined) {
        evidence =
          `Client ${quoted(clientId)} wrote a key to ${place(own)} of ${topic}, ` +
          `and client ${quoted(other.clientId)} wrote the same key to ${place(other)}.`;
        break;
      }
      if (hash === 'crc32' && standard !== undefined) {
        evidence ??=
          `The partitions of all ${keys.size} sampled keys of client ${quoted(clientId)} in ${topic} match CRC-32, ` +
          `and those of all ${standard.keys.size} of client ${quoted(standard.clientId)} match murmur2. ` +
          `With murmur2, the key in ${place(own)} belongs in partition ${own.murmur2 % partitionCount}.`;
      }
    }

    if (evidence === undefined) continue;
    advice.push({
      kind: 'partitioners-disagree',
      clientId,
      topic,
      group: null,
      evidence,
      risk: 'Records of one key in different partitions have no order, and neither compaction nor a join brings them together.',
      setting: 'partitioner.class',
      remedy: remedyFor('partitioners-disagree', identify(clientId)),
    });
  }

  return advice;
}

function* producerOf(clientId: string, placements: readonly KeyPlacement[], partitionCount: number): Steps<Producer> {
  const keys = new Map<string, KeyPlacement>();
  // A producer that spreads a key over several partitions does not partition by key.
  const spread = new Set<string>();
  for (const placement of placements) {
    yield;
    const key = `${placement.murmur2}:${placement.crc32}`;
    if ((keys.get(key) ?? placement).partition !== placement.partition) spread.add(key);
    keys.set(key, placement);
  }
  for (const key of spread) keys.delete(key);
  const hash = (['murmur2', 'crc32'] as const).find((name) =>
    placements.every((placement) => placement[name] % partitionCount === placement.partition),
  );
  return { clientId, keys, hash: keys.size >= RECOGNIZED_KEYS_MIN ? hash : undefined };
}

/** Keeps two writes of a key to different partitions, because any other write then differs from one of them. */
function* writesByKey(producers: readonly Producer[]): Steps<Map<string, Write[]>> {
  const writes = new Map<string, Write[]>();
  for (const { clientId, keys } of producers) {
    for (const [key, placement] of keys) {
      yield;
      const known = writes.get(key) ?? [];
      if (known.length < 2 && known[0]?.partition !== placement.partition) {
        writes.set(key, [...known, { ...placement, clientId }]);
      }
    }
  }
  return writes;
}
