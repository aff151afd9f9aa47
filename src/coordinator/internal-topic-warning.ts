/** Explains to the user why a coordinator cannot write: the ISR of its partition is below `min.insync.replicas`. */

import type { EventSink } from '../base/event-log.ts';
import { plain, text, topicName } from '../base/event-text.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';
import { SHARE_STATE_TOPIC } from './share-state/share-state.ts';
import { TRANSACTION_STATE_TOPIC } from './transaction/transaction-coordinator.ts';

export interface UnderMinIsrPartition {
  readonly topic: string;
  readonly partition: number;
  readonly state: { readonly replicas: readonly number[]; readonly isr: readonly number[] };
  readonly effectiveMinInsyncReplicas: number;
}

const TOPICS_WITH_OWN_MIN_ISR: ReadonlyMap<string, { readonly users: string; readonly setting: string }> = new Map([
  [TRANSACTION_STATE_TOPIC, { users: 'transactions', setting: 'transaction.state.log.min.isr' }],
  [SHARE_STATE_TOPIC, { users: 'share groups', setting: 'share.coordinator.state.topic.min.isr' }],
]);

export function reportUnderMinIsr(
  events: EventSink,
  image: MetadataImage,
  { topic, partition, state, effectiveMinInsyncReplicas }: UnderMinIsrPartition,
): void {
  const liveCount = state.replicas.filter((brokerId) => image.brokers.get(brokerId)?.fenced === false).length;
  // Do not warn if enough replicas are on live brokers. Those replicas are only catching up, as they do after every
  // cluster restart, and clients retry meanwhile.
  if (liveCount >= effectiveMinInsyncReplicas) return;
  const isrSize = state.isr.length;
  const own = TOPICS_WITH_OWN_MIN_ISR.get(topic);
  const users = own?.users ?? 'consumer groups';
  // The setting is copied into the topic's config when the topic is created. Changing the setting later has no effect,
  // so the message suggests it only for a new cluster.
  const forNewCluster = own === undefined ? '' : ` (${own.setting}=${isrSize} for a new cluster)`;
  const explanation = text`${plain(users)} cannot work: ${topicName(topic)} needs ${effectiveMinInsyncReplicas} in-sync replicas, but has ${isrSize}. Start the missing brokers, or set min.insync.replicas=${isrSize} on the topic${plain(forNewCluster)}`;
  events.report({
    kind: 'internal-topic-unavailable',
    message: String(explanation),
    explanation,
    fields: { topic, partition, error: 'NOT_ENOUGH_REPLICAS', setting: 'min.insync.replicas' },
    repeatKey: topic,
  });
}
