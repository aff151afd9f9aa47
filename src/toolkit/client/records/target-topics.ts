/** Finds the topics that a producer writes to, and the settings that decide which records they accept. */

import { pause } from '../../../base/abortable-waits.ts';
import { quoted } from '../../../base/phrases.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import { errorName } from '../../../wire/errors.ts';
import { describeConfigsRequest, describeConfigsResponse } from '../../../wire/schema/describe-configs.ts';
import { TestkitError } from '../../public/errors.ts';
import { createTopic } from '../admin/topics.ts';
import type { ClientSession } from '../client-session.ts';
import type { TopicMetadata } from '../cluster-client.ts';
import { fullDisks } from '../full-disks.ts';
import { assertSuccess, FullDiskError, requestError } from '../request-errors.ts';
import type { RecordField } from '../schemas/schema-ids.ts';
import { assertTopicName } from '../topic-names.ts';

export interface TargetTopic {
  readonly name: string;
  readonly metadata: TopicMetadata;
  /** `max.message.bytes`, or null if the caller may not read the topic's settings. */
  readonly batchBytesMax: number | null;
  readonly isCompacted: boolean;
}

export interface TargetPreview extends TargetTopic {
  /** How far a record's timestamp may be from the current time. */
  readonly marginsMs: { readonly before: number; readonly after: number };
  /** The fields that the broker refuses without a schema id. */
  readonly validated: readonly RecordField[];
}

type SettingOf = (key: keyof typeof BROKER_DEFAULTS) => string | null | undefined;

/** The topic settings that can refuse a record, each with the broker setting that is its default. */
const BROKER_DEFAULTS = {
  'max.message.bytes': 'message.max.bytes',
  'cleanup.policy': 'log.cleanup.policy',
  'message.timestamp.type': 'log.message.timestamp.type',
  'message.timestamp.before.max.ms': 'log.message.timestamp.before.max.ms',
  'message.timestamp.after.max.ms': 'log.message.timestamp.after.max.ms',
} as const;
const VALIDATIONS = { key: 'confluent.key.schema.validation', value: 'confluent.value.schema.validation' } as const;
const MISSING_ERRORS = ['UNKNOWN_TOPIC_OR_PARTITION', 'LEADER_NOT_AVAILABLE'];
const RESOURCE_TYPES = { topic: 2, broker: 4 } as const;
const AUTO_CREATE = 'auto.create.topics.enable';
/** Apache Kafka reports a topic as unknown while it creates the topic. */
const CREATION_TIMEOUT_MS = 5000;
const CREATION_POLL_MS = 50;

export function unknownPartition({ name, partitions }: TopicMetadata, partition: number): string {
  const existing = partitions.length === 1 ? 'only partition 0' : `partitions 0 to ${partitions.length - 1}`;
  return `Topic ${quoted(name ?? '')} has no partition ${partition}. It has ${existing}.`;
}

/** Returns the topics in the order of `names`. The broker creates missing topics if its settings allow that. */
export async function targetTopics(session: ClientSession, names: readonly string[]): Promise<TargetTopic[]> {
  for (const name of names) assertWritable(name);
  await session.waitForSafePlacement?.({ newTopics: names });
  const topics = await existingTopics(session, names);
  const settings = await settingsOf(session, 'topic', names, ['max.message.bytes', 'cleanup.policy']);
  return names.map((name) => targetOf(name, topics.get(name)!, (key) => settings.get(name)?.get(key)));
}

/** Like `targetTopics`, but creates nothing. A missing topic has the broker's defaults and no partitions. */
export async function previewTarget(session: ClientSession, name: string): Promise<TargetPreview> {
  assertWritable(name);
  const { client } = session;
  const { topics, brokers } = await client.retrying(() => client.metadata([name]));
  const metadata = topics[0]!;
  const nodeId = brokers[0]?.nodeId;
  const isMissing = MISSING_ERRORS.includes(errorName(metadata.errorCode));
  if (!isMissing) assertSuccess(`write to topic ${quoted(name)}`, metadata);
  else if (await isAutoCreationOff(session, nodeId)) throw await notCreated(session, name, `${AUTO_CREATE} is false`);

  const topicKeys = [...Object.keys(BROKER_DEFAULTS), ...Object.values(VALIDATIONS)];
  const [settings] = isMissing
    ? (await settingsOf(session, 'broker', [String(nodeId)], Object.values(BROKER_DEFAULTS))).values()
    : (await settingsOf(session, 'topic', [name], topicKeys)).values();
  const settingOf: SettingOf = (key) => settings?.get(isMissing ? BROKER_DEFAULTS[key] : key);
  const isCreateTime = settingOf('message.timestamp.type') === 'CreateTime';
  const marginMs = (side: 'before' | 'after'): number =>
    Number((isCreateTime ? settingOf(`message.timestamp.${side}.max.ms`) : null) ?? Number.POSITIVE_INFINITY);
  return {
    ...targetOf(name, metadata, settingOf),
    marginsMs: { before: marginMs('before'), after: marginMs('after') },
    validated: (['key', 'value'] as const).filter((field) => settings?.get(VALIDATIONS[field]) === 'true'),
  };
}

function targetOf(name: string, metadata: TopicMetadata, settingOf: SettingOf): TargetTopic {
  const limit = settingOf('max.message.bytes');
  const isCompacted = settingOf('cleanup.policy')?.includes('compact') === true;
  return { name, metadata, batchBytesMax: typeof limit === 'string' ? Number(limit) : null, isCompacted };
}

function assertWritable(name: string): void {
  assertTopicName(name);
  if (!isInternalTopic(name)) return;
  throw new TestkitError('OTTLA_INVALID_ARGUMENT', `Topic ${quoted(name)} is internal. Only brokers write to it.`);
}

async function notCreated({ client }: ClientSession, name: string, cause: string): Promise<TestkitError> {
  const message = `${(await client.unknownTopic(name)).message} ${cause}, so create the topic first.`;
  return new TestkitError('OTTLA_NOT_FOUND', message, { kafkaError: 'UNKNOWN_TOPIC_OR_PARTITION' });
}

/**
 * Creates a missing topic if the broker would create it for a write, but with another partition count or other settings.
 * Returns whether the topic is new, even if it is left to the write to create it.
 */
export async function createTarget(
  session: ClientSession,
  name: string,
  { partitions, configsOf }: { partitions: number | undefined; configsOf: () => Promise<Record<string, string>> },
): Promise<boolean> {
  const { client } = session;
  const { topics, brokers } = await client.retrying(() => client.metadata([name]));
  const isMissing = topics.some(({ errorCode }) => errorName(errorCode) === 'UNKNOWN_TOPIC_OR_PARTITION');
  if (!isMissing || isInternalTopic(name) || (await isAutoCreationOff(session, brokers[0]?.nodeId))) return false;
  const configs = await configsOf();
  if (partitions === undefined && Object.keys(configs).length === 0) return true;
  await createTopic(session, { name, configs, ...(partitions !== undefined && { partitions }) }).catch(
    (error: unknown) => {
      if (!(error instanceof TestkitError && error.kafkaError === 'TOPIC_ALREADY_EXISTS')) throw error;
    },
  );
  return true;
}

async function existingTopics(session: ClientSession, names: readonly string[]) {
  const { client, clock } = session;
  let deadlineMs: number | undefined;
  for (;;) {
    const { topics, brokers } = await client.retrying(() => client.metadata(names, { create: true }));
    const missing = topics.find((topic) => topic.errorCode !== 0);
    if (missing === undefined) return new Map(topics.map((topic) => [topic.name, topic]));
    const name = missing.name ?? '';
    if (!MISSING_ERRORS.includes(errorName(missing.errorCode))) {
      assertSuccess(`write to topic ${quoted(name)}`, missing);
    }
    const isOff = await isAutoCreationOff(session, brokers[0]?.nodeId);
    if (isOff) throw await notCreated(session, name, `${AUTO_CREATE} is false`);
    deadlineMs ??= clock.monotonicMs() + CREATION_TIMEOUT_MS;
    if (clock.monotonicMs() >= deadlineMs) {
      const disks = await fullDisks(client);
      if (disks === null) throw await notCreated(session, name, 'The broker did not create it automatically');
      throw new FullDiskError(requestError(`create topic ${quoted(name)}`, 'REQUEST_TIMED_OUT'), disks.sentences);
    }
    await pause(session, CREATION_POLL_MS);
  }
}

async function isAutoCreationOff(session: ClientSession, nodeId: number | undefined): Promise<boolean> {
  if (nodeId === undefined) return false;
  const settings = await settingsOf(session, 'broker', [String(nodeId)], [AUTO_CREATE]).catch(() => null);
  return settings?.get(String(nodeId))?.get(AUTO_CREATE) === 'false';
}

/** A resource has no settings in the result if the caller lacks the DescribeConfigs permission. */
export async function settingsOf(
  { client }: Pick<ClientSession, 'client'>,
  type: keyof typeof RESOURCE_TYPES,
  names: readonly string[],
  configurationKeys: readonly string[],
  onDenied?: () => void,
): Promise<Map<string, Map<string, string | null>>> {
  const exchange = { request: describeConfigsRequest, response: describeConfigsResponse };
  const resources = names.map((resourceName) => ({
    resourceType: RESOURCE_TYPES[type],
    resourceName,
    configurationKeys,
  }));
  const { body } = await (type === 'broker'
    ? client.send(Number(names[0]), exchange, { body: { resources } })
    : client.retrying(() => client.sendToAny(exchange, { body: { resources } })));
  if (body.results.some(({ errorCode }) => errorName(errorCode) === 'TOPIC_AUTHORIZATION_FAILED')) onDenied?.();
  return new Map(
    body.results.map(({ resourceName, configs }) => [
      resourceName,
      new Map(configs.map(({ name, value }) => [name, value])),
    ]),
  );
}

/** Retention may delete records with a timestamp before `oldestMs`. */
export async function retentionOf(
  session: Pick<ClientSession, 'client' | 'clock'>,
  topic: string,
): Promise<{ oldestMs: number; isCreateTime: boolean }> {
  const keys = ['retention.ms', 'cleanup.policy', 'message.timestamp.type'];
  const settings = (await settingsOf(session, 'topic', [topic], keys)).get(topic);
  const [retentionMs, policy, timestampType] = keys.map((key) => settings?.get(key));
  const expires = Number(retentionMs) >= 0 && policy?.includes('delete');
  return {
    oldestMs: expires ? session.clock.nowMs() - Number(retentionMs) : Number.NEGATIVE_INFINITY,
    isCreateTime: timestampType === 'CreateTime',
  };
}
