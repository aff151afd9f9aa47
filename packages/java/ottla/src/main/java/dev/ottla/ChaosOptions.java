package dev.ottla;

import java.util.List;
import java.util.Objects;

/** The settings of a run of chaos, such as {@code new ChaosOptions().seed(7).group("billing")}. */
public final class ChaosOptions extends Fields {
  /** Crashes the application under test. */
  @FunctionalInterface
  public interface Crash {
    /** Kills the application without a clean shutdown, and starts it again. */
    void killAndRestart(CrashMoment moment) throws Exception;
  }

  private Crash callback;

  /** Affects all clients with every kind that the cluster allows. */
  public ChaosOptions() {}

  /** Fixes the schedule. The default is a random seed. */
  public ChaosOptions seed(int seed) {
    set("seed", seed);
    return this;
  }

  /** Affects only the clients with this ID. */
  public ChaosOptions clientId(String id) {
    set("clientId", id);
    return this;
  }

  /** Affects only this group, and other requests with the client IDs of its members. */
  public ChaosOptions group(String group) {
    set("group", group);
    return this;
  }

  /** Affects only this topic, and the groups and transactions of its clients. */
  public ChaosOptions topic(String topic) {
    set("topic", topic);
    return this;
  }

  /** Causes only these kinds of faults. */
  public ChaosOptions kinds(ChaosKind... kinds) {
    set("kinds", List.of(kinds));
    return this;
  }

  /** Sets how often faults hit. The default is {@code NORMAL}. */
  public ChaosOptions intensity(ChaosIntensity intensity) {
    set("intensity", intensity);
    return this;
  }

  /** Calls this on another thread at the worst moments. A failure ends the run, and {@link Chaos#stop()} throws it. */
  public ChaosOptions crash(Crash crash) {
    callback = Objects.requireNonNull(crash, "crash");
    set("crash", true);
    return this;
  }

  Crash callback() {
    return callback;
  }
}
