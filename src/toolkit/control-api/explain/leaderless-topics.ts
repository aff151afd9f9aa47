/** Finds the partitions without a leader that no group reads. Their producers send no request that a broker could refuse. */
import { isInternalTopic } from '../../../base/topic-name.ts';
import type { PartitionImage } from '../../../metadata/metadata-image.ts';
import { partitionName } from '../../client/phrases.ts';
import type { Finding } from '../../public/explain.ts';
import type { GroupCase, Inquiry } from './group-case.ts';
import { leaderless } from './log-causes.ts';
import { leaderlessTopic } from './log-wording.ts';

/** Returns the brokers that the controller may elect: the eligible replicas (KIP-966), or else the last known ones. */
export function electableBrokers(state: PartitionImage | undefined): readonly number[] {
  if (state === undefined || state.leader >= 0) return [];
  const eligible = [...state.isr, ...state.elr];
  return eligible.length > 0 ? eligible : state.lastKnownElr;
}

export function leaderlessTopics({ owner, mayDescribe }: Inquiry, subjects: readonly GroupCase[]): Finding[] {
  const reported = new Set(subjects.flatMap(leaderless).map(({ name }) => name));
  return [...owner.cluster.home.image().topicsByName].flatMap(([topic, { partitions }]) => {
    const offline = [...partitions]
      .filter(([partition, { leader }]) => leader < 0 && !reported.has(partitionName({ topic, partition })))
      .map(([partition, state]) => ({ topic, partition, electable: electableBrokers(state) }));
    return offline.length === 0 || isInternalTopic(topic) || !mayDescribe('TOPIC', topic)
      ? []
      : leaderlessTopic(offline);
  });
}
