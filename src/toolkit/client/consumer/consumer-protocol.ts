/** The subscriptions and assignments that the members of a classic group exchange through the coordinator. */
import type { TopicPartition } from '../../../base/topic-partition.ts';
import {
  embeddedReader,
  readSubscription,
  subscribedTopicsOf,
} from '../../../coordinator/group/consumer/embedded-protocol.ts';
import { decodeFrom } from '../../../wire/codec.ts';
import { encodeCoordinatorValue as encodeWithVersion } from '../../../wire/record-framing.ts';
import { consumerProtocolAssignment } from '../../../wire/schema/consumer-protocol-assignment.ts';
import { consumerProtocolSubscription } from '../../../wire/schema/consumer-protocol-subscription.ts';
import { WireError } from '../../../wire/wire-error.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Subscriber } from './assignors.ts';

/**
 * This member owns no partitions when it joins, but it must send the empty list of version 1. Without that list, a
 * cooperative leader crashes in librdkafka 2.0. An assignment has the same fields in every version.
 */
const VERSION = 1;

export function subscriptionBytes(topics: readonly string[]): Buffer {
  return encodeWithVersion(consumerProtocolSubscription, VERSION, { topics, userData: Buffer.alloc(0) });
}

export function assignmentBytes(partitions: readonly TopicPartition[]): Buffer {
  const assignedPartitions = byTopic(partitions);
  return encodeWithVersion(consumerProtocolAssignment, VERSION, { assignedPartitions, userData: Buffer.alloc(0) });
}

export function subscriberOf({ memberId, metadata }: { memberId: string; metadata: Buffer }): Subscriber {
  try {
    const { topics, ownedPartitions } = readSubscription(metadata);
    return { memberId, topics, owned: flattened(ownedPartitions) };
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    // Some clients write a later version in front of the fields of version 0.
    return { memberId, topics: [...(subscribedTopicsOf([metadata]) ?? [])], owned: [] };
  }
}

export function assignedPartitionsOf(bytes: Buffer): TopicPartition[] {
  if (bytes.length === 0) return [];
  try {
    const reader = embeddedReader(bytes);
    reader.int16();
    return flattened(decodeFrom(consumerProtocolAssignment, VERSION, reader).assignedPartitions);
  } catch (cause) {
    if (!(cause instanceof WireError)) throw cause;
    throw new TestkitError(
      'OTTLA_REQUEST_FAILED',
      `The group's leader sent a malformed assignment: ${cause.message}.`,
      { cause },
    );
  }
}

export function byTopic(partitions: readonly TopicPartition[]): { topic: string; partitions: number[] }[] {
  return [...Map.groupBy(partitions, ({ topic }) => topic)].map(([topic, ofTopic]) => ({
    topic,
    partitions: ofTopic.map(({ partition }) => partition),
  }));
}

function flattened(topics: readonly { topic: string; partitions: readonly number[] }[]): TopicPartition[] {
  return topics.flatMap(({ topic, partitions }) => partitions.map((partition) => ({ topic, partition })));
}
