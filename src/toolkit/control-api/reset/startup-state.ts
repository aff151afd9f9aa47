/**
 * What a broker was started with, which `reset()` returns to. It holds only references to the startup options, so a
 * broker that never resets pays nothing. The first reset turns it into a snapshot.
 */

import type { TopicSpec } from '../../../config/sources/topic-spec.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import type { StartupContent } from '../seeds/startup-schemas.ts';
import type { Configs, StoredConfigs, StoredSnapshot } from './stored-snapshot.ts';

/** Every broker of a local cluster gets the same value, because any of them may serve the reset. */
export interface StartupState extends StartupContent {
  readonly topics: readonly TopicSpec[];
  /** The snapshot of `Broker.start({ from })`. Its topics take precedence over `topics`. */
  readonly from?: StoredSnapshot | undefined;
  /** The snapshots of a local cluster, by ID. Any other broker keeps its own. */
  snapshots?: Map<string, StoredSnapshot>;
  /** What the supervisor has kept of the first broker process's `metadata`. */
  configs?: StartupConfigs | undefined;
}

/** A topic's specification as JSON. */
export type TopicShape = Omit<TopicSpec, 'configs'> & { readonly configs: Configs };

export interface StartupConfigs {
  readonly metadataOffset: number;
  readonly configs: readonly StoredConfigs[];
  /** The topics with the given names that the broker found on disk or created. Empty for an ephemeral broker. */
  readonly topics: readonly TopicShape[];
}

export interface SnapshotChange {
  readonly id: string;
  /** Null deletes the snapshot. */
  readonly snapshot: StoredSnapshot | null;
  /** The brokers that have already applied the change. */
  readonly knownTo: readonly number[];
}

export interface BrokerStartup extends StartupState {
  /** The metadata at the end of this broker's first startup. */
  readonly metadata: Pick<MetadataImage, 'configs' | 'highestOffset' | 'topicsByName'>;
}
