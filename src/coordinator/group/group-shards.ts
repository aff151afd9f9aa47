/** The interface through which the service of a group type reaches the shard that owns a group. */
import type { Offset } from '../../base/flavor.ts';
import type { Outcome } from '../shard.ts';
import type { GroupCommand, GroupResponses } from './commands.ts';
import type { GroupShard } from './group-shard.ts';

export interface GroupShards {
  /** Resolves once the command's records are committed. Never rejects. */
  submit<K extends GroupCommand['kind']>(
    groupId: string,
    command: Extract<GroupCommand, { kind: K }>,
  ): Promise<Outcome<GroupResponses[K]>>;
  /** Runs a query without side effects. It should read the state as of `committedOffset`. */
  read<T>(groupId: string, query: (shard: GroupShard, committedOffset: Offset) => T): Outcome<T>;
}
