/** Lets the registry use a topic that a client or a tool has created with ordinary settings, unless that loses records. */
import { quoted } from '../../../base/phrases.ts';
import { configOperation } from '../../../config/incremental-configs.ts';
import type { Partition } from '../../../replication/partition.ts';
import { NodeUnavailableError } from '../../../wire/node-client.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../../wire/schema/incremental-alter-configs.ts';
import { REGISTRY_ERRORS } from '../../client/schemas/error-codes.ts';
import { TestkitError } from '../../public/errors.ts';
import { NotReadyError } from '../../schema-registry/host/leader-log.ts';
import { RegistryError } from '../../schema-registry/registry-error.ts';
import type { NodeOperation, TestkitNode } from '../link/cluster-links.ts';
import { PartitionLog } from './partition-log.ts';

const CALL_TIMEOUT_MS = 2000;
const TOPIC_RESOURCE = 2;

/** Returns a partition other than 0 that has records in this broker, or null. */
export const findUsedPartition: NodeOperation<string, number | null> = {
  name: 'registry.findUsedPartition',
  run(node, topic) {
    for (const index of node.image().topicsByName.get(topic)?.partitions.keys() ?? []) {
      const partition = node.partitions.find(topic, index);
      if (index === 0 || typeof partition === 'string') continue;
      if (partition.log.logEndOffset > partition.log.logStartOffset) return index;
    }
    return null;
  },
};

/** The registry reads only partition 0, so it would give out the ids of schemas in other partitions again. */
export async function assertOnePartitionUsed({ cluster, image }: TestkitNode, topic: string): Promise<void> {
  const partitions = [...(image().topicsByName.get(topic)?.partitions ?? [])];
  for (const leader of new Set(partitions.flatMap(([index, { leader }]) => (index === 0 ? [] : leader)))) {
    if (leader < 0) throw new NotReadyError(`A partition of topic ${quoted(topic)} has no leader.`);
    const used = await cluster.call(leader, findUsedPartition, topic, CALL_TIMEOUT_MS).catch(notReady);
    if (used === null) continue;
    throw new RegistryError(
      REGISTRY_ERRORS.storeFailure,
      `Topic ${quoted(topic)} has records in partition ${used}, but the schema registry reads only partition 0. ` +
        'Create the topic again with one partition, or set ottla.schema.registry.topic.',
    );
  }
}

/** Leaves a topic alone that has other records than a registry's, because compaction would delete some of them. */
export async function turnOnCompaction(node: TestkitNode, partition: Partition): Promise<void> {
  const { compact, delete: deletes } = partition.log.config.cleanupPolicy;
  if ((compact && !deletes) || (await hasOtherRecords(new PartitionLog(node, partition)))) return;
  const { topic } = partition;
  const configs = [{ name: 'cleanup.policy', value: 'compact', configOperation: configOperation.SET }];
  const [sender] = node.cluster.brokersFor('owner').bootstrap();
  const { body } = await sender!
    .send(
      { request: incrementalAlterConfigsRequest, response: incrementalAlterConfigsResponse },
      { body: { resources: [{ resourceType: TOPIC_RESOURCE, resourceName: topic, configs }] } },
    )
    .catch(notReady);
  // If a policy forbids the change, the append fails and names the setting.
  if (body.responses[0]!.errorCode !== 0) return;
  node.logger.info("set cleanup.policy=compact on the schema registry's topic", { topic });
  throw new NotReadyError(`Topic ${quoted(topic)} is being changed to cleanup.policy=compact.`);
}

async function hasOtherRecords(log: PartitionLog): Promise<boolean> {
  let found = false;
  for (let offset = 0; offset < log.highWatermark && !found;) {
    offset = await log.read(offset, ({ key }) => {
      found ||= key?.includes('"keytype"') !== true;
    });
  }
  return found;
}

function notReady(error: unknown): never {
  throw error instanceof TestkitError || error instanceof NodeUnavailableError
    ? new NotReadyError(error.message)
    : error;
}
