/** Before Kafka 4.2, DeleteRecords needs `delete` in `cleanup.policy`, so it also refuses an empty policy. */
import { type DeleteRecordsServices, deleteRecordsHandler } from '../../../apis/delete-records.ts';
import { type Api, apiOf } from '../../../apis/pipeline/dispatch.ts';
import { isInternalTopic } from '../../../base/topic-name.ts';
import type { DeletedRecords, RecordDeletion } from '../../../replication/delete-records.ts';
import type { PartitionLookup } from '../../../replication/partition-lookup.ts';

export type OldDeleteRecordsServices = DeleteRecordsServices & { readonly partitions: PartitionLookup };

const REFUSED: DeletedRecords = { error: 'POLICY_VIOLATION', lowWatermark: -1 };

export function oldDeleteRecords({ partitions, timeBudget }: OldDeleteRecordsServices): Api {
  const violatesPolicy = ({ topic, partition: index }: RecordDeletion): boolean => {
    const partition = partitions.find(topic, index);
    // The errors for an internal topic and for a partition that this broker does not lead take precedence.
    if (isInternalTopic(topic) || typeof partition === 'string') return false;
    return partition.checkLeadership(-1, true) === 'NONE' && !partition.log.config.cleanupPolicy.delete;
  };
  const deleteRecords = (deletions: readonly RecordDeletion[], timeoutMs: number): Promise<DeletedRecords[]> => {
    const results = deletions.map((deletion) =>
      violatesPolicy(deletion) ? [REFUSED] : partitions.deleteRecords([deletion], timeoutMs),
    );
    return Promise.all(results).then((all) => all.flat());
  };
  return apiOf(deleteRecordsHandler({ partitions: { deleteRecords }, timeBudget }));
}
