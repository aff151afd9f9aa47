/** Finds out whether the registry's topic has schemas that only the built-in registry has ever served. */
import { NotReadyError } from '../../schema-registry/host/leader-log.ts';
import { RegistryError } from '../../schema-registry/registry-error.ts';
import { parseFields } from '../../schema-registry/store/json-fields.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import { PartitionLog } from './partition-log.ts';

/** Returns false if this broker does not lead the topic, or cannot read it. */
export async function hasOwnSchemas(node: TestkitNode): Promise<boolean> {
  const partition = node.partitions.find(node.config.registry.topic, 0);
  if (typeof partition === 'string' || !partition.isLeader) return false;
  const log = new PartitionLog(node, partition);
  const versions = new Set<string>();
  let hasOtherRegistry = false;
  try {
    for (let offset = 0; offset < log.highWatermark && !hasOtherRegistry;) {
      offset = await log.read(offset, ({ key, value }) => {
        const text = key?.toString() ?? '';
        const fields = parseFields(text);
        // Confluent's registry and `ottla schemas serve` write such a record when they start.
        if (fields?.['keytype'] === 'NOOP' && fields['highestIdOf'] === undefined) hasOtherRegistry = true;
        if (fields?.['keytype'] !== 'SCHEMA') return;
        if (value === null) versions.delete(text);
        else versions.add(text);
      });
    }
  } catch (error) {
    if (error instanceof NotReadyError || error instanceof RegistryError) return false;
    throw error;
  }
  return versions.size > 0 && !hasOtherRegistry;
}
