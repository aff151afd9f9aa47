package dev.ottla.internal;

import dev.ottla.Ottla;

/** What the JUnit and Spring extensions do after a test. It is not part of the API. */
public final class ClusterRecovery {
  private ClusterRecovery() {}

  /** A cluster that does not recover is closed, so the next test gets a new one. */
  public static void recover(Ottla cluster) {
    // A run that the test has left would keep restarting its application until the next reset.
    cluster.stopChaos();
    try {
      cluster.recover();
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }
}
