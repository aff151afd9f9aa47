package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.List;

/**
 * The brokers and the metadata quorum. The active controller is null during an election, and the emulated release is
 * null without an emulation.
 */
public record ClusterStatus(List<Broker> brokers, List<Integer> controllers,
    @RecentlyNullable Integer activeController, boolean ephemeral, boolean resetEnabled, boolean mayAlter,
    @RecentlyNullable String emulatedRelease, boolean kdcEnabled) {
  /** Describes a cluster without a test KDC. */
  public ClusterStatus(List<Broker> brokers, List<Integer> controllers, Integer activeController, boolean ephemeral,
      boolean resetEnabled, boolean mayAlter, String emulatedRelease) {
    this(brokers, controllers, activeController, ephemeral, resetEnabled, mayAlter, emulatedRelease, false);
  }

  /** Describes a cluster without an emulation. */
  public ClusterStatus(List<Broker> brokers, List<Integer> controllers, Integer activeController, boolean ephemeral,
      boolean resetEnabled, boolean mayAlter) {
    this(brokers, controllers, activeController, ephemeral, resetEnabled, mayAlter, null);
  }

  /**
   * A registered broker.
   *
   * @param state {@code running}, {@code unreachable} or {@code down}, as the other brokers see it
   * @param localState {@code running}, {@code down}, {@code paused} or {@code isolated}, or null without a cluster
   * @param traffic null unless the broker is running
   */
  public record Broker(int nodeId, @RecentlyNullable String host, @RecentlyNullable Integer port,
      @RecentlyNullable String rack, String state, @RecentlyNullable String localState,
      @RecentlyNullable Traffic traffic) {}

  /** The traffic of clients since the broker started. */
  public record Traffic(long recordsIn, long bytesIn, long bytesOut) {}
}
