package dev.ottla.internal;

import dev.ottla.ControlApi;
import dev.ottla.ExplainOptions;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Describes why consumers got no records, for the report of a failed test. */
public final class FailureFindings {
  private static final int TIMEOUT_SECONDS = 5;

  private FailureFindings() {}

  /** An explanation that fails or is slow is left out, so that it cannot hide the test's own failure. */
  public static Optional<String> of(ControlApi broker) {
    FutureTask<String> call = new FutureTask<>(() -> broker.explain(new ExplainOptions().relevant(true)).text());
    Thread thread = new Thread(call, "ottla-explain");
    thread.setDaemon(true);
    thread.start();
    // A test that has timed out leaves its thread interrupted.
    boolean wasInterrupted = Thread.interrupted();
    try {
      return Optional.ofNullable(call.get(TIMEOUT_SECONDS, TimeUnit.SECONDS)).filter(text -> !text.isEmpty())
          .map(text -> "Ottla's findings:\n  " + text.replace("\n", "\n  "));
    } catch (TimeoutException e) {
      return Optional.of("Ottla's search for a cause did not finish within " + TIMEOUT_SECONDS
          + " s. The machine may be overloaded, or a broker may not respond.");
    } catch (ExecutionException | InterruptedException e) {
      wasInterrupted |= e instanceof InterruptedException;
      return Optional.empty();
    } finally {
      call.cancel(true);
      if (wasInterrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
