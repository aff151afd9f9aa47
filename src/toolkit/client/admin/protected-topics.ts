/** Refuses changes that would corrupt the state which the brokers or a schema registry keep in a topic. */
import { quoted } from '../../../base/phrases.ts';
import { TestkitError } from '../../public/errors.ts';
import type { ClientSession } from '../client-session.ts';
import type { TopicMetadata } from '../cluster-client.ts';
import { nullIfDenied, topicTarget } from '../configs/config-target.ts';
import { describeConfigs } from '../configs/describe-configs.ts';
import { partitionsOf } from '../log-offsets.ts';
import { sendFetch } from '../records/partition-requests.ts';

/** The default topic of Ottla's registry, of Confluent's and of Karapace. */
const SCHEMAS_TOPIC = '_schemas';

/** `refusal` is the sentence that ends the error. */
export function assertNotInternal({ name, isInternal }: TopicMetadata, refusal: string): void {
  if (!isInternal) return;
  const message = `${quoted(name!)} is an internal topic, in which the brokers keep the state of groups or transactions.`;
  throw new TestkitError('OTTLA_INVALID_ARGUMENT', `${message} ${refusal}`);
}

export async function assertUnprotected(session: ClientSession, topic: TopicMetadata, refusal: string): Promise<void> {
  assertNotInternal(topic, refusal);
  if (!(await isRegistryTopic(session, topic))) return;
  throw new TestkitError(
    'OTTLA_INVALID_ARGUMENT',
    `The schema registry keeps its schemas in ${quoted(topic.name!)}. ${refusal}`,
  );
}

/** Resolves with false if the caller may not read the topic's settings. */
export async function isOnlyCompacted(session: ClientSession, topic: string): Promise<boolean> {
  if (session.client.isDenied('DESCRIBE_CONFIGS', 'TOPIC', topic)) return false;
  const configs = await describeConfigs(session, await topicTarget(session, topic)).catch(nullIfDenied);
  const policy = configs?.find(({ name }) => name === 'cleanup.policy')?.value ?? '';
  return policy.includes('compact') && !policy.includes('delete');
}

async function isRegistryTopic(session: ClientSession, metadata: TopicMetadata): Promise<boolean> {
  const { client } = session;
  const topic = metadata.name!;
  if (topic === SCHEMAS_TOPIC) return true;
  const home = client.insight?.home;
  if (home !== undefined) return topic === home.registryTopic();
  // The protocol does not reveal another name, but a registry's topic has one compacted partition and typical keys.
  const leader = partitionsOf(metadata)[0]?.leader ?? null;
  if (metadata.partitions.length > 1 || leader === null || !(await isOnlyCompacted(session, topic))) return false;
  const topics = [{ topic, offsets: [[0, 0] as const] }];
  const { responses } = await sendFetch(client, leader, {
    topics,
    isolation: 'read_uncommitted',
    maxBytes: 1,
    partitionMaxBytes: 1,
  });
  return /"keytype":"(SCHEMA|CONFIG|MODE|NOOP)"/.test(responses[0]?.partitions[0]?.records?.toString('latin1') ?? '');
}
