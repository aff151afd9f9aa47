package dev.ottla.internal;

import dev.ottla.ControlApi;
import dev.ottla.EventQuery;
import java.time.Instant;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Marks the start of a test in the broker's order of events, because the test's clock may differ from the broker's. */
public final class EventCursor {
  private static final int TIMEOUT_SECONDS = 2;
  /** A call for the events after this time returns only a cursor, and does not wait for a broker that hangs. */
  private static final Instant FAR_FUTURE = Instant.parse("5000-01-01T00:00:00Z");

  private EventCursor() {}

  /**
   * A broker that does not respond must not fail or stall the test, so the cursor then has the test's own time. After an
   * error it is empty, and precedes all events.
   */
  public static String of(ControlApi broker) {
    String byTime = "t" + System.currentTimeMillis();
    FutureTask<String> call = new FutureTask<>(() -> broker.eventPage(new EventQuery().since(FAR_FUTURE)).cursor());
    Thread thread = new Thread(call, "ottla-cursor");
    thread.setDaemon(true);
    thread.start();

    try {
      return call.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      return byTime;
    } catch (ExecutionException e) {
      return "";
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return "";
    } finally {
      call.cancel(true);
    }
  }
}
