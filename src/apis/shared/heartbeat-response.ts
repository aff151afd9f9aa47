/** The response of ConsumerGroupHeartbeat and ShareGroupHeartbeat, which have the same fields. */
import type { ConsumerGroupHeartbeatResult } from '../../coordinator/group/group-coordinator.ts';
import type { InputOf } from '../../wire/codec.ts';
import { errorCode } from '../../wire/errors.ts';
import type { consumerGroupHeartbeatResponse } from '../../wire/schema/consumer-group-heartbeat.ts';

export function heartbeatResponseOf(
  result: ConsumerGroupHeartbeatResult,
): InputOf<typeof consumerGroupHeartbeatResponse> {
  return {
    errorCode: errorCode(result.error),
    errorMessage: result.errorMessage,
    memberId: result.memberId,
    memberEpoch: result.memberEpoch,
    heartbeatIntervalMs: result.heartbeatIntervalMs,
    assignment: result.assignment === null ? null : { topicPartitions: result.assignment },
  };
}
