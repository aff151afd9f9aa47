package dev.ottla.internal;

import dev.ottla.ControlApi;
import dev.ottla.EventQuery;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Marks the start of a test in the broker's order of events, because the test's clock may differ from the broker's. */
public final class EventCursor {
  private static final int TIMEOUT_SECONDS = 2;

  private EventCursor() {}

  /** A broker that does not respond must not fail or stall the test. The empty cursor precedes all events. */
  public static String of(ControlApi broker) {
    FutureTask<String> call = new FutureTask<>(() -> broker.eventPage(new EventQuery().limit(1)).cursor());
    Thread thread = new Thread(call, "ottla-cursor");
    thread.setDaemon(true);
    thread.start();

    try {
      return call.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      return "";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "";
    } finally {
      call.cancel(true);
    }
  }
}
