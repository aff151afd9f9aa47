/** The conditions that a successful StreamsGroupHeartbeat response reports to a member. */

export const STREAMS_STATUS = {
  STALE_TOPOLOGY: 0,
  MISSING_SOURCE_TOPICS: 1,
  INCORRECTLY_PARTITIONED_TOPICS: 2,
  MISSING_INTERNAL_TOPICS: 3,
  SHUTDOWN_APPLICATION: 4,
  ASSIGNMENT_DELAYED: 5,
  MISSING_CLIENT_TAGS: 6,
} as const;

export interface StreamsStatus {
  readonly statusCode: number;
  readonly statusDetail: string;
}

export function streamsStatus(name: keyof typeof STREAMS_STATUS, statusDetail: string): StreamsStatus {
  return { statusCode: STREAMS_STATUS[name], statusDetail };
}
