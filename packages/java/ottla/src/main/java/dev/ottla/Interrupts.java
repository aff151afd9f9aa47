package dev.ottla;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Supplier;

/** Ends calls when their thread is interrupted, as by a test's timeout. The thread stays interrupted. */
final class Interrupts {
  static final String CODE = "OTTLA_INTERRUPTED";

  private Interrupts() {}

  static void check(String call) {
    if (Thread.currentThread().isInterrupted()) {
      throw new OttlaException(CODE, "The thread was interrupted before " + call + ".", new InterruptedException());
    }
  }

  /** Returns the result of a task that throws no checked exception. */
  static <T> T await(Future<T> result, String call) {
    try {
      return result.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OttlaException(CODE, "The thread was interrupted during " + call + ", which may still take effect.", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      // The stack trace must lead to the line of the test.
      throw (RuntimeException) e.getCause().fillInStackTrace();
    }
  }

  /** Runs a short cleanup even if the thread is already interrupted. */
  static <T> T postpone(Supplier<T> cleanup) {
    boolean wasInterrupted = Thread.interrupted();
    try {
      return cleanup.get();
    } finally {
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
