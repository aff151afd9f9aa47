import type { DynamicBrokerConfig, DynamicConfigs } from '../../config/dynamic-broker-config.ts';
import { configResourceType } from '../../metadata/metadata-image.ts';
import type { MetadataQuorum } from '../../quorum/metadata-quorum.ts';

/**
 * Returns a node's dynamic configs as of the end of its own metadata log. A restarted controller does not know which
 * records are committed until the quorum has a leader, so its metadata image may lack the latest changes.
 */
export async function loggedConfigs(quorum: MetadataQuorum, nodeId: number): Promise<DynamicConfigs> {
  const records = await quorum.unappliedRecords();
  const { configs } = quorum.image;
  const [broker, clusterDefault] = [new Map(configs.broker(nodeId)), new Map(configs.clusterDefault)];
  const scopes = new Map([
    [String(nodeId), broker],
    ['', clusterDefault],
  ]);
  for (const record of records) {
    if (record.type !== 'ConfigRecord' || record.value.resourceType !== configResourceType.broker) continue;
    const { resourceName, name, value } = record.value;
    if (value === null) scopes.get(resourceName)?.delete(name);
    else scopes.get(resourceName)?.set(name, value);
  }
  return { broker, clusterDefault };
}

/** Returns those of a node's stored configs that `config` lacks, for example because a config provider failed. */
export function ignoredNamesOf(config: DynamicBrokerConfig, stored: ReadonlyMap<string, string>): string[] {
  return [...stored.keys()].filter((name) => config.dynamic.broker.get(name) !== stored.get(name));
}
