/**
 * A partition's witnesses are the replicas that would be in its ELR if every restart had been clean. Nothing has been
 * committed since such a replica left the ISR, so it has every acknowledged record unless its disk lost some.
 *
 * Kafka's records have no field for them, so the controller derives them during replay. After loading a snapshot, it
 * does not know those that had left the ELR by then, and waits for other replicas instead.
 */
import type { Uuid } from '../base/uuid.ts';
import { NO_LEADER, type PartitionImage } from '../metadata/metadata-image.ts';

export interface WitnessedPartition extends PartitionImage {
  readonly witnesses?: readonly number[];
}

/** Adds the witnesses to `current`, which a PartitionChangeRecord has made of `previous`. */
export function withWitnesses(
  { previous, current }: Record<'previous' | 'current', WitnessedPartition>,
  minInsyncReplicas: number,
): WitnessedPartition {
  const { leader, isr } = current;
  const eligible = [...previous.isr, ...previous.elr];
  const mayCommit = isr.length >= minInsyncReplicas;
  const isUncleanElection = leader !== NO_LEADER && !eligible.includes(leader);
  if (mayCommit || isUncleanElection) return current;

  const witnesses = current.replicas
    .filter(
      (replica) => !isr.includes(replica) && (eligible.includes(replica) || previous.witnesses?.includes(replica)),
    )
    // A new directory is how a broker reports that a replica was lost or recreated.
    .filter((replica) => directoryOf(previous, replica) === directoryOf(current, replica));
  return { witnesses, ...current };
}

/** Call this when the rule for committing changes. Only a partition without a leader cannot commit under the new one. */
export function withoutStaleWitnesses(partition: WitnessedPartition): WitnessedPartition {
  return partition.leader !== NO_LEADER && partition.witnesses?.length ? { ...partition, witnesses: [] } : partition;
}

function directoryOf({ replicas, directories }: PartitionImage, replica: number): Uuid | undefined {
  return directories[replicas.indexOf(replica)];
}
