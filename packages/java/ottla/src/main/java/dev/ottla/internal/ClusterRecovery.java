package dev.ottla.internal;

import dev.ottla.BrokerAddress;
import dev.ottla.ClusterStatus;
import dev.ottla.Ottla;
import dev.ottla.OttlaException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Brings back the brokers that a test has killed, paused or isolated. It is not part of the API. */
public final class ClusterRecovery {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private ClusterRecovery() {}

  /** Waits until every replica is in sync. A cluster that does not recover is closed, so the next test gets a new one. */
  public static void recover(Ottla cluster) throws InterruptedException {
    try {
      cluster.brokers().forEach(broker -> cluster.heal(broker.nodeId()));
      // A broker serves only once a quorum is up, so the restarts must overlap.
      CompletableFuture.allOf(killed(cluster).stream()
          .map(id -> CompletableFuture.runAsync(() -> cluster.restart(id), task -> new Thread(task).start()))
          .toArray(CompletableFuture<?>[]::new)).join();
      awaitInSync(cluster);
    } catch (RuntimeException e) {
      boolean isSingleBroker = e instanceof OttlaException refusal && "OTTLA_NOT_ENABLED".equals(refusal.code());
      if (!isSingleBroker) {
        cluster.close();
        throw e;
      }
    }
  }

  private static List<Integer> killed(Ottla cluster) {
    try {
      return cluster.cluster().brokers().stream()
          .filter(broker -> "down".equals(broker.localState())).map(ClusterStatus.Broker::nodeId).toList();
    } catch (OttlaException e) {
      // No broker is left to respond.
      return cluster.brokers().stream().map(BrokerAddress::nodeId).toList();
    }
  }

  private static void awaitInSync(Ottla cluster) throws InterruptedException {
    // A disk fault would keep replicas from catching up.
    cluster.faults().forEach(fault -> cluster.fault(fault.id()).close());
    Instant deadline = Instant.now().plus(TIMEOUT);
    while (!isInSync(cluster)) {
      if (Instant.now().isAfter(deadline)) {
        throw new IllegalStateException("Ottla's cluster did not recover after the test: " + cluster.partitions());
      }
      Thread.sleep(50);
    }
  }

  private static boolean isInSync(Ottla cluster) {
    return cluster.cluster().brokers().stream().allMatch(broker -> "running".equals(broker.state()))
        && cluster.partitions().stream()
            .allMatch(partition -> partition.leader() != null && partition.isr().size() == partition.replicas().size());
  }
}
