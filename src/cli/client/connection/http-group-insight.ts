/** Lets the CLI measure a group's lag as the broker itself does. It asks only an Ottla broker, but on any host. */

import type { BrokerInsight } from '../../../toolkit/client/broker-insight.ts';
import { filledByFault } from '../../../toolkit/client/full-disks.ts';
import { partitionName } from '../../../toolkit/client/phrases.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import type { GroupPartition, WaitCondition } from '../../../toolkit/public/groups.ts';
import type { Backend } from '../../../toolkit/public/operations.ts';

export function httpGroupInsight(http: Backend, isOttla: () => Promise<boolean>): BrokerInsight {
  let isServed: boolean | undefined;
  const unlessFailed = async <Result>(request: () => Promise<Result>): Promise<Result | undefined> => {
    isServed ??= await isOttla();
    try {
      return isServed ? await request() : undefined;
    } catch (error) {
      if (!(error instanceof TestkitError)) throw error;
      isServed = error.kafkaError !== null || error.code === 'OTTLA_TIMEOUT';
      return undefined;
    }
  };

  const partitionsOf = async (group: string): Promise<readonly GroupPartition[] | undefined> =>
    (await unlessFailed(() => http('describeGroup', { group })))?.partitions;
  const isMet = async (condition: WaitCondition): Promise<boolean> =>
    (await unlessFailed(() => http('wait', { ...condition, timeoutMs: 0 }))) !== undefined;

  return {
    groupOverviews: () => unlessFailed(() => http('groupOverviews', {})),

    groupTopics: (_coordinator, groupIds) =>
      Promise.all(
        groupIds.map(async (group) => {
          // A partition with a committed offset counts anyway, so the other partitions show the rest of the subscription.
          const uncommitted = (await partitionsOf(group))?.filter(({ committedOffset }) => committedOffset === null);
          return uncommitted === undefined ? null : { topics: uncommitted.map(({ topic }) => topic), unsubscribed: [] };
        }),
      ),

    async selfAssigned(groupIds) {
      const ofGroup = async (group: string) =>
        [group, ((await partitionsOf(group)) ?? []).filter(({ committedOffset }) => committedOffset === null)] as const;
      return new Map(await Promise.all(groupIds.map(ofGroup)));
    },

    async readsUncommitted({ id }, next) {
      const offsets = new Map(next.map((each) => [partitionName(each), each.offset]));
      // The broker then counts the lag from an earlier record.
      const startsEarlier = ({ endOffset, lag, ...each }: GroupPartition): boolean =>
        endOffset !== null && lag !== null && lag > 0 && endOffset - lag < (offsets.get(partitionName(each)) ?? 0);
      return (await partitionsOf(id))?.some(startsEarlier) === true;
    },

    async groupStarts(groupIds) {
      const startsOf = async (group: string): Promise<[string, Map<string, number>]> => {
        const starts = ((await partitionsOf(group)) ?? []).flatMap(({ endOffset, lag, ...each }): [string, number][] =>
          endOffset === null || lag === null ? [] : [[partitionName(each), endOffset - lag]],
        );
        return [group, new Map(starts)];
      };
      return new Map(await Promise.all(groupIds.map(startsOf)));
    },

    wasDeleted: (group) => isMet({ group, members: 0 }),
    isMet,
    untestedRanges: async () => (await unlessFailed(() => http('chaosStatus', {})))?.untested ?? [],
    async fullDisk(nodeId) {
      const fault = (await unlessFailed(() => http('listFaults', {})))?.find(
        ({ rule, state }) => state === 'active' && rule.disk === 'full' && (rule.nodeId ?? nodeId) === nodeId,
      );
      return fault === undefined ? null : filledByFault(fault.id, nodeId);
    },
    lastFailedWrite: async () => null,
  };
}
