/**
 * Encodes and decodes the consumer protocol messages that classic clients embed in JoinGroup and SyncGroup. The broker
 * needs them to serve the classic members of a KIP-848 group. A message is an int16 version followed by the body. A
 * message with an unknown later version is decoded as the highest known version.
 */

import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import { decodeFrom, encodeInto } from '../../../wire/codec.ts';
import { Reader } from '../../../wire/reader.ts';
import {
  type ConsumerProtocolAssignment,
  consumerProtocolAssignment,
} from '../../../wire/schema/consumer-protocol-assignment.ts';
import {
  type ConsumerProtocolSubscription,
  consumerProtocolSubscription,
} from '../../../wire/schema/consumer-protocol-subscription.ts';
import { WireError } from '../../../wire/wire-error.ts';
import { Writer } from '../../../wire/writer.ts';
import type { Assignment } from '../modern/topic-assignment.ts';
import type { CurrentAssignment } from './consumer-group.ts';

const HIGHEST_VERSION = 3;
/** A subscription or an assignment with more topics and partitions would not fit in a group's record of 1 MB. */
const ELEMENTS_MAX = 250_000;

/** The request's own limit does not cover these messages, because they are opaque bytes in the request. */
export function embeddedReader(bytes: Buffer): Reader {
  return new Reader(bytes).limitElements(ELEMENTS_MAX);
}

/** Throws WireError if the bytes are malformed. */
export function readSubscription(metadata: Buffer): ConsumerProtocolSubscription {
  const reader = embeddedReader(metadata);
  return decodeFrom(consumerProtocolSubscription, Math.min(reader.int16(), HIGHEST_VERSION), reader);
}

/**
 * Returns the topics of all subscriptions, or null if one is malformed. It decodes version 0, which is a prefix of all
 * later versions.
 */
export function subscribedTopicsOf(subscriptions: Iterable<Buffer>): Set<string> | null {
  const topics = new Set<string>();
  try {
    for (const subscription of subscriptions) {
      const reader = embeddedReader(subscription);
      reader.int16();
      for (const topic of decodeFrom(consumerProtocolSubscription, 0, reader).topics) topics.add(topic);
    }
    return topics;
  } catch (error) {
    if (!(error instanceof WireError)) throw error;
    return null;
  }
}

export function writeSubscription(topics: readonly string[]): Buffer {
  const writer = new Writer(256);
  writer.int16(0);
  encodeInto(consumerProtocolSubscription, 0, { topics: [...topics], userData: null }, writer);
  return writer.toBuffer();
}

/** Whether the assignment carries assignor-specific user data. Kafka Streams assignments do, for example. */
export function hasUserData(assignment: Buffer): boolean {
  return (decodeAssignment(assignment)?.userData?.length ?? 0) > 0;
}

/** Returns null for a member without an assignment. Throws WireError if the bytes are malformed. */
export function decodeAssignment(bytes: Buffer): ConsumerProtocolAssignment | null {
  if (bytes.length === 0) return null;
  const reader = embeddedReader(bytes);
  return decodeFrom(consumerProtocolAssignment, Math.min(reader.int16(), HIGHEST_VERSION), reader);
}

/** Encodes an assignment in the version of the member's own metadata, so that the member can read it. */
export function writeAssignment(held: Assignment | CurrentAssignment, metadata: Buffer, image: MetadataImage): Buffer {
  const version = Math.min(new Reader(metadata).int16(), HIGHEST_VERSION);
  const assignedPartitions: { topic: string; partitions: number[] }[] = [];
  for (const [topicId, partitions] of held) {
    const topic = image.topicsById.get(topicId);
    if (topic === undefined) continue;
    assignedPartitions.push({ topic: topic.name, partitions: [...partitions.keys()].sort((a, b) => a - b) });
  }
  const writer = new Writer(256);
  writer.int16(version);
  encodeInto(consumerProtocolAssignment, version, { assignedPartitions, userData: null }, writer);
  return writer.toBuffer();
}
