package dev.ottla;

import java.util.Locale;

/** A kind of fault. Leader changes and broker restarts need a cluster, and crashes need {@link ChaosOptions#crash}. */
public enum ChaosKind {
  ERROR, LOST_RESPONSE, DELAY, DISCONNECT, THROTTLE, REBALANCE, EXPIRE_MEMBER, COORDINATOR_MOVE, LEADER_CHANGE,
  BROKER_RESTART, CRASH;

  /** Returns the name in the HTTP API, such as {@code lost-response}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
