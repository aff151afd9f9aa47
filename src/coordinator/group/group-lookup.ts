/** Finds a group by its id and selects the `GroupOperations` implementation for its type. */
import { unreachable } from '../../base/assert.ts';
import type { Offset } from '../../base/flavor.ts';
import { ClassicGroupOperations } from './classic/classic-group-operations.ts';
import type { ClassicGroups } from './classic/classic-groups.ts';
import { ConsumerGroupOperations } from './consumer/consumer-group-operations.ts';
import type { GroupConfig } from './group-config.ts';
import type { GroupOperations } from './group-operations.ts';
import type { GroupStore, PersistedGroup } from './group-store.ts';
import { ShareGroupOperations } from './share/share-group-operations.ts';
import { StreamsGroupOperations } from './streams/streams-group-operations.ts';

export class GroupLookup {
  readonly #config: GroupConfig;
  readonly #store: GroupStore;
  readonly #classic: ClassicGroups;

  constructor(config: GroupConfig, store: GroupStore, classic: ClassicGroups) {
    this.#config = config;
    this.#store = store;
    this.#classic = classic;
  }

  /** Returns the group in its latest state, for a command that may write. */
  forWrite(groupId: string): GroupOperations | undefined {
    const persisted = this.#store.get(groupId);
    // If a new classic group's record could not be written, the group's soft state remains in memory. Drop that state,
    // so that a group that this command creates under the same id does not inherit it.
    if (persisted?.kind !== 'classic') this.#classic.forget(groupId);
    return persisted === undefined ? undefined : this.#operationsOf(groupId, persisted);
  }

  /**
   * Returns the group as of `atOffset`, or in its latest state if `atOffset` is omitted. It has no side effects.
   */
  forRead(groupId: string, atOffset?: Offset): GroupOperations | undefined {
    const persisted = this.#store.get(groupId, atOffset);
    return persisted === undefined ? undefined : this.#operationsOf(groupId, persisted);
  }

  /** The iterator is live, like that of a Map: it also yields groups that are added during the iteration. */
  groupIds(atOffset?: Offset): IterableIterator<string> {
    return this.#store.groupIds(atOffset);
  }

  #operationsOf(groupId: string, persisted: PersistedGroup): GroupOperations {
    switch (persisted.kind) {
      case 'classic':
        return new ClassicGroupOperations(groupId, persisted, this.#classic);
      case 'consumer':
        return new ConsumerGroupOperations(persisted, this.#config.consumer);
      case 'share':
        return new ShareGroupOperations(persisted);
      case 'streams':
        return new StreamsGroupOperations(persisted);
      default:
        return unreachable(persisted);
    }
  }
}
