/** The topic, group or broker whose settings an operation reads or changes. */

import { quoted } from '../../../base/phrases.ts';
import { type ConfigKey, type ConfigTable, findKey } from '../../../config/config-key.ts';
import { configResourceType } from '../../../config/config-resource.ts';
import { brokerConfigs, dynamicOnlyConfigs } from '../../../config/definitions/broker-configs.ts';
import { groupConfigs } from '../../../config/definitions/group-configs.ts';
import { ottlaConfigs } from '../../../config/definitions/ottla-configs.ts';
import { baseName } from '../../../config/definitions/setting-names.ts';
import { allTopicConfigs } from '../../../config/definitions/topic-configs.ts';
import type { Exchange, SendOptions } from '../../../wire/node-client.ts';
import type { MessageSchema, ValueOf } from '../../../wire/schema.ts';
import { TestkitError } from '../../public/errors.ts';
import { registeredBrokers } from '../admin/cluster.ts';
import type { ClientSession } from '../client-session.ts';
import type { ClusterClient } from '../cluster-client.ts';
import { assertTopicName } from '../topic-names.ts';

export type TargetKind = 'topic' | 'group' | 'broker' | 'cluster';

export interface ConfigTarget<Kind extends TargetKind = TargetKind> {
  /** It is also the source of the values that are set on the target itself. */
  readonly kind: Kind;
  readonly resource: { readonly resourceType: number; readonly resourceName: string };
  /** Completes the phrase "the settings of …". */
  readonly title: string;
  /** The only broker that accepts requests about the target, or null if any broker does. */
  readonly nodeId: number | null;
}

export async function topicTarget({ client }: ClientSession, topic: string): Promise<ConfigTarget<'topic'>> {
  assertTopicName(topic);
  // This lookup names the nearest topic if there is no such topic. The settings themselves do not need Describe.
  if (!client.isDenied('DESCRIBE', 'TOPIC', topic))
    await client.retrying(() => client.topic(topic)).catch(nullIfDenied);
  const resource = { resourceType: configResourceType.TOPIC, resourceName: topic };
  return { kind: 'topic', resource, title: `topic ${quoted(topic)}`, nodeId: null };
}

export function nullIfDenied(error: unknown): null {
  if (error instanceof TestkitError && error.code === 'OTTLA_NOT_AUTHORIZED') return null;
  throw error;
}

export function groupTarget(group: string): ConfigTarget<'group'> {
  const resource = { resourceType: configResourceType.GROUP, resourceName: group };
  return { kind: 'group', resource, title: `group ${quoted(group)}`, nodeId: null };
}

/** `broker` is the ID of a running broker, or "all" for the cluster-wide default. */
export async function brokerTarget(
  { client }: ClientSession,
  broker: string | number,
): Promise<ConfigTarget<'broker' | 'cluster'>> {
  const resourceType = configResourceType.BROKER;
  if (broker === 'all') {
    return { kind: 'cluster', resource: { resourceType, resourceName: '' }, title: 'all brokers', nodeId: null };
  }
  const nodeId = Number(broker);
  const registered = client.insight?.home?.registeredBrokers() ?? (await registeredBrokers(client)).brokers;
  const found = registered.find((each) => each.nodeId === nodeId);
  if (found === undefined) {
    const ids = registered.map((each) => each.nodeId).sort((a, b) => a - b);
    throw new TestkitError('OTTLA_NOT_FOUND', `There is no broker ${nodeId}. Choose from ${ids.join(', ')} and "all".`);
  }
  const { brokers } = await client.retrying(() => client.metadata([]));
  if (found.isDown || !brokers.some((listed) => listed.nodeId === nodeId)) {
    throw new TestkitError('OTTLA_UNREACHABLE', `Broker ${nodeId} is down, and only it knows its settings.`);
  }
  return {
    kind: 'broker',
    resource: { resourceType, resourceName: String(nodeId) },
    title: `broker ${nodeId}`,
    nodeId,
  };
}

/** Returns null for brokers, whose settings are in several tables and can have a listener's prefix. */
export function tableOf({ kind }: ConfigTarget): ConfigTable | null {
  return kind === 'topic' ? allTopicConfigs : kind === 'group' ? groupConfigs : null;
}

export function definitionOf(target: ConfigTarget, name: string): ConfigKey | undefined {
  const table = tableOf(target);
  if (table !== null) return findKey(table, name);
  return findKey(brokerConfigs, baseName(name)) ?? findKey(dynamicOnlyConfigs, name) ?? findKey(ottlaConfigs, name);
}

export async function sendAbout<Req extends MessageSchema, Res extends MessageSchema>(
  client: ClusterClient,
  nodeId: ConfigTarget['nodeId'],
  exchange: Exchange<Req, Res>,
  options: SendOptions<Req>,
): Promise<ValueOf<Res>> {
  return (await (nodeId === null ? client.sendToAny(exchange, options) : client.send(nodeId, exchange, options))).body;
}
