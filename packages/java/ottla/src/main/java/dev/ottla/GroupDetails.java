package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.List;

/** A group with its members and partitions. The lag is the sum of the known lags. */
public record GroupDetails(String id, String type, String protocolType, String state, List<Member> members,
    List<GroupPartition> partitions, long lag) {
  /** Only a static member has an instance ID, and only the members of a streams group have tasks. */
  public record Member(String memberId, @RecentlyNullable String instanceId, String clientId, String host,
      List<Assignment> assignment, @RecentlyNullable Tasks tasks) {}

  /** The partitions of one topic that a member has. */
  public record Assignment(String topic, List<Integer> partitions) {}

  /** The IDs of a member's tasks, such as {@code 0_3}. */
  public record Tasks(List<String> active, List<String> standby) {}
}
