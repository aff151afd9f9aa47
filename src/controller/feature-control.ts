/** Stores the finalised feature levels, and handles UpdateFeatures (KIP-584, KIP-778, KIP-1022). */
import { type SnapshotRegistry, TimelineMap } from '../base/timeline-map.ts';
import {
  allows,
  ELIGIBLE_LEADER_REPLICAS_VERSION,
  featureDependencies,
  KRAFT_VERSION,
  losesMetadata,
  METADATA_VERSION,
  METADATA_VERSION_MIN,
  supportedFeatures,
} from '../metadata/features.ts';
import type { SupportedVersions } from '../metadata/metadata-image.ts';
import { type FeatureLevelRecord, featureLevelRecord } from '../wire/schema/feature-level-record.ts';
import { noOpRecord } from '../wire/schema/no-op-record.ts';
import { type ControlFailure, type ControlRecord, failure, newControlRecord } from './control-record.ts';
import type { KraftVersion } from './metadata-log.ts';

const NOT_SUPPORTED: SupportedVersions = { min: 0, max: 0 };

export type UpgradeType = 'upgrade' | 'safe downgrade' | 'unsafe downgrade' | 'unknown';

export interface FeatureUpdate {
  readonly name: string;
  /** The requested feature level. Level 0 disables the feature. */
  readonly level: number;
  readonly upgradeType: UpgradeType;
}

/** A node whose supported versions limit which feature levels can be finalised. */
export interface FeatureNode {
  /** The node's name in error messages, such as 'Broker 1'. */
  readonly title: string;
  readonly supportedFeatures: ReadonlyMap<string, SupportedVersions>;
}

/** The cluster state that is needed, in addition to the current feature levels, to validate an update. */
export interface FeatureUpdateContext {
  readonly nodeId: number;
  readonly kraft: Omit<KraftVersion, 'raise'>;
  readonly brokers: readonly FeatureNode[];
  /** The controllers other than this one. */
  readonly controllers: readonly FeatureNode[];
  /** The id of a voter that should have registered its supported features but has not, or null. */
  readonly unregisteredController: number | null;
}

export class FeatureControl {
  readonly #levels: TimelineMap<string, number>;

  constructor(registry: SnapshotRegistry) {
    this.#levels = new TimelineMap(registry);
  }

  /** Returns 0 if the feature is not finalised. */
  level(name: string, epoch?: number): number {
    return this.#levels.get(name, epoch) ?? 0;
  }

  get levels(): ReadonlyMap<string, number> {
    return new Map(this.#levels.entries());
  }

  hasMetadataVersion(epoch?: number): boolean {
    return this.#levels.has(METADATA_VERSION, epoch);
  }

  get metadataVersion(): number {
    return this.#levels.get(METADATA_VERSION) ?? METADATA_VERSION_MIN;
  }

  /** Whether eligible leader replicas (KIP-966) are enabled. */
  get eligibleLeaderReplicasEnabled(): boolean {
    return allows.eligibleLeaderReplicas(this.metadataVersion) && this.level(ELIGIBLE_LEADER_REPLICAS_VERSION) >= 1;
  }

  /** Returns the records for all updates, or the error of the first invalid one. */
  update(updates: readonly FeatureUpdate[], context: FeatureUpdateContext): ControlFailure | ControlRecord[] {
    const proposed = new Map(this.#levels.entries());
    for (const { name, level } of updates) proposed.set(name, level);
    const records: ControlRecord[] = [];
    for (const update of updates) {
      const problem = this.#problem(update, proposed, context);
      if (problem !== null) return problem;
      const { name, level: featureLevel, upgradeType } = update;
      // kraft.version is stored in a control record, not a metadata record. As in Apache Kafka, a NoOpRecord is
      // appended after the control record. The response waits for the NoOpRecord, so it is sent only after both are
      // committed.
      if (name !== KRAFT_VERSION) records.push(newControlRecord(featureLevelRecord, 0, { name, featureLevel }));
      else if (upgradeType === 'upgrade') records.push(newControlRecord(noOpRecord, 0, {}));
    }
    return records;
  }

  #problem(
    { name, level, upgradeType }: FeatureUpdate,
    proposed: ReadonlyMap<string, number>,
    context: FeatureUpdateContext,
  ): ControlFailure | null {
    const invalid = (reason: string): ControlFailure =>
      failure('INVALID_UPDATE_VERSION', `Cannot set ${name} to level ${level}. ${reason}`);
    if (upgradeType === 'unknown') return invalid('The request has an unknown upgrade type.');
    const current = name === KRAFT_VERSION ? context.kraft.level : this.#currentLevel(name);
    if (level < 0) return invalid('Feature levels start at 0.');
    const unsupported = unsupportedReason(name, level, context);
    if (unsupported !== null) return invalid(unsupported);
    if (level < current && upgradeType === 'upgrade') {
      return invalid('That is below the current level. Request a safe or unsafe downgrade instead of an upgrade.');
    }
    if (level > current && upgradeType !== 'upgrade') {
      return invalid('That is above the current level. Request an upgrade instead of a downgrade.');
    }
    if (name === METADATA_VERSION) return downgradeProblem(current, level, upgradeType);
    if (name === KRAFT_VERSION) {
      if (level < current) return invalid('This feature can only be upgraded.');
      const problem = context.kraft.problem(level);
      return problem === null ? null : failure('INVALID_UPDATE_VERSION', problem);
    }
    // Reject unknown features explicitly, because the range check above accepts level 0 for any name.
    if (!localFeatures.has(name)) return invalid('There is no feature with that name.');
    const dependency = featureDependencies.find((row) => row.name === name && row.level <= level);
    if (dependency === undefined || (proposed.get(dependency.needs.name) ?? 0) >= dependency.needs.level) return null;
    const { needs } = dependency;
    return invalid(`Upgrade ${needs.name} to level ${needs.level} first.`);
  }

  #currentLevel(name: string): number {
    return name === METADATA_VERSION ? this.metadataVersion : this.level(name);
  }

  replay({ name, featureLevel }: FeatureLevelRecord): void {
    if (featureLevel === 0) this.#levels.delete(name);
    else this.#levels.set(name, featureLevel);
  }
}

function unsupportedReason(name: string, level: number, context: FeatureUpdateContext): string | null {
  const local = { title: `Controller ${context.nodeId}`, supportedFeatures: localFeatures };
  for (const { title, supportedFeatures: supported } of [local, ...context.brokers, ...context.controllers]) {
    const { min, max } = supported.get(name) ?? NOT_SUPPORTED;
    if (level >= min && level <= max) continue;
    return max === 0 ? `${title} has no support for it.` : `${title} supports only levels ${min}-${max}.`;
  }
  const { unregisteredController } = context;
  return unregisteredController === null
    ? null
    : `The levels that controller ${unregisteredController} supports are unknown. Start it so that it registers.`;
}

function downgradeProblem(from: number, to: number, upgradeType: UpgradeType): ControlFailure | null {
  if (to >= from || !losesMetadata(from, to)) return null;
  const reason =
    upgradeType === 'unsafe downgrade'
      ? 'Unsafe downgrades are not implemented.'
      : 'The lower level cannot represent all metadata, so some could be lost.';
  const message = `Cannot lower metadata.version from level ${from} to ${to}. ${reason}`;
  return failure('INVALID_UPDATE_VERSION', message);
}

const localFeatures: ReadonlyMap<string, SupportedVersions> = new Map(Object.entries(supportedFeatures));
