/** Serves the requests of share groups on a broker. Errors are returned as values, and no method rejects. */
import { hasShareGroups } from '../../../metadata/features.ts';
import type { MetadataImage } from '../../../metadata/metadata-image.ts';
import type { DeletedGroup } from '../commands.ts';
import type { GroupClient } from '../group-coordinator.ts';
import { toGroupError } from '../group-coordinator-service.ts';
import { checkHeartbeatIds, heartbeatFailure, invalidRequest, type Rejection } from '../modern/heartbeat-errors.ts';
import { JOIN_GROUP_MEMBER_EPOCH, LEAVE_GROUP_MEMBER_EPOCH } from '../modern/member-checks.ts';
import {
  type DescribedShareGroup,
  type ShareGroupHeartbeatInput,
  type ShareGroupHeartbeatResult,
  type ShareResult,
  shareFailure,
} from './share-commands.ts';
import { ShareGroupOffsets, type ShareGroupOffsetsOptions } from './share-group-offsets.ts';
import { ShareStateDriver, type ShareStateDriverOptions } from './share-state-driver.ts';

export interface ShareGroupServiceOptions extends ShareStateDriverOptions, ShareGroupOffsetsOptions {
  readonly image: () => MetadataImage;
}

export class ShareGroupService {
  readonly offsets: ShareGroupOffsets;
  /** The number of heartbeats that have bumped a group epoch. */
  rebalanceCount = 0;
  readonly #options: ShareGroupServiceOptions;
  readonly #driver: ShareStateDriver;

  constructor(options: ShareGroupServiceOptions) {
    this.#options = options;
    this.#driver = new ShareStateDriver(options);
    this.offsets = new ShareGroupOffsets(options, this.#driver);
  }

  /** Whether the cluster's `share.version` enables share groups. The API handlers check this before all else. */
  isEnabled(): boolean {
    return hasShareGroups(this.#options.image().features);
  }

  close(): void {
    this.#driver.close();
  }

  async heartbeat(input: ShareGroupHeartbeatInput, client: GroupClient): Promise<ShareGroupHeartbeatResult> {
    const invalid = validateHeartbeat(input);
    if (invalid !== null) return heartbeatFailure(invalid.error, invalid.message);
    const outcome = await this.#options.shards.submit(input.groupId, { kind: 'shareHeartbeat', input, client });
    if (outcome.kind === 'failed') return heartbeatFailure(toGroupError(outcome.error), outcome.message ?? null);
    if (outcome.value.rebalanced === true) this.rebalanceCount++;
    // The response does not wait. A later heartbeat assigns the partitions, or starts another attempt.
    if (outcome.value.needsInitialization === true) void this.#driver.initialize(input.groupId);
    return outcome.value;
  }

  describe(groupId: string): ShareResult<DescribedShareGroup> {
    if (groupId === '') return shareFailure('INVALID_GROUP_ID');
    const outcome = this.#options.shards.read(groupId, (shard, committed) => shard.share.describe(groupId, committed));
    return outcome.kind === 'done' ? outcome.value : shareFailure(toGroupError(outcome.error), outcome.message);
  }

  /** Whether this broker coordinates a share group with this id. */
  has(groupId: string): boolean {
    const outcome = this.#options.shards.read(groupId, (shard) => shard.share.has(groupId));
    return outcome.kind === 'done' && outcome.value;
  }

  /** Deletes an empty share group together with its share state. */
  deleteGroup(groupId: string): Promise<DeletedGroup> {
    return this.#driver.deleteGroup(groupId);
  }
}

/** Makes the checks that do not depend on the group's state. */
function validateHeartbeat(input: ShareGroupHeartbeatInput): Rejection | null {
  const blank = checkHeartbeatIds('share', input);
  if (blank !== null) return blank;
  if (input.memberEpoch === JOIN_GROUP_MEMBER_EPOCH && (input.subscribedTopicNames ?? []).length === 0) {
    return invalidRequest('A joining member needs a subscription. Name at least one topic in SubscribedTopicNames.');
  }
  if (input.memberEpoch < LEAVE_GROUP_MEMBER_EPOCH) {
    return invalidRequest(
      'MemberEpoch is out of range. Send the current epoch, or one that joins or leaves the group.',
    );
  }
  return null;
}
