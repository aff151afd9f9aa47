// Request bodies for Produce, Fetch and ListOffsets that work for every version.

export const appendTo = (name: string | null, topicId: string, index: number, records: Buffer | null) => ({
  name: name ?? '',
  topicId,
  partitionData: [{ index, records }],
});

/** A Produce body. It has both the topic name and the id, and the version decides which is sent. */
export const appending = (topic: string, id: string, partition: number, records: Buffer | null, acks = -1) => ({
  acks,
  timeoutMs: 30_000,
  topicData: [appendTo(topic, id, partition, records)],
});

export interface Read {
  readonly partition?: number;
  readonly fetchOffset: number;
  readonly currentLeaderEpoch?: number;
  readonly lastFetchedEpoch?: number;
  readonly partitionMaxBytes?: number;
  readonly logStartOffset?: number;
}

export const reading = (topic: string, topicId: string, ...reads: readonly Read[]) => ({
  topic,
  topicId,
  partitions: reads.map((read) => ({ partition: 0, partitionMaxBytes: 1_000_000, ...read })),
});

/** A sessionless Fetch body (session epoch -1). */
export const fetching = (topics: readonly object[], more: object = {}) => ({
  maxWaitMs: 0,
  minBytes: 0,
  maxBytes: 10_000_000,
  sessionId: 0,
  sessionEpoch: -1,
  topics,
  ...more,
});

export const at = (
  topic: string,
  ...asked: readonly { partitionIndex?: number; timestamp: number; currentLeaderEpoch?: number }[]
) => ({
  name: topic,
  partitions: asked.map((partition) => ({ partitionIndex: 0, ...partition })),
});

export const single = (read: Read) => [reading('@t', '$tId', read)];
