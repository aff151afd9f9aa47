package dev.ottla;

import java.util.List;

/** The brokers and the metadata quorum. The active controller is null during an election. */
public record ClusterStatus(List<Broker> brokers, List<Integer> controllers, Integer activeController,
    boolean ephemeral, boolean resetEnabled, boolean mayAlter) {
  /** The state is {@code running}, {@code unreachable} or {@code down}. Only a running broker reports its traffic. */
  public record Broker(int nodeId, String host, Integer port, String rack, String state, Traffic traffic) {}

  /** The traffic of clients since the broker started. */
  public record Traffic(long recordsIn, long bytesIn, long bytesOut) {}
}
