package dev.ottla;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;

/** The control API of a broker or a cluster. Every method is thread-safe, and fails with an {@link OttlaException}. */
public non-sealed class ControlApi implements BrowseApi, ChaosApi, ClusterApi, ConfigsApi, DeliveryApi, DiagnosisApi,
    FaultsApi, GroupsApi, KdcApi, RecordsApi, SchemasApi, SecurityApi, SnapshotsApi, TopicsApi, TransactionsApi {
  /** The broker's own default of 4 seconds is too short for the first Kafka client of a JVM to join a group. */
  static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

  private final ControlConnection http;
  private final AtomicReference<Chaos> lastChaos = new AtomicReference<>();

  ControlApi(ControlConnection http) {
    this.http = http;
  }

  /** An accessor in the interfaces would have to be public. They permit only this class, so the cast is safe. */
  static ControlConnection http(Object api) {
    return ((ControlApi) api).http;
  }

  static AtomicReference<Chaos> lastChaos(Object api) {
    return ((ControlApi) api).lastChaos;
  }
}
