package dev.ottla.internal;

import dev.ottla.ControlApi;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Marks the start of a test in the broker, because the test's clock may differ from the broker's. */
public final class TestStart {
  private static final int TIMEOUT_SECONDS = 2;

  private TestStart() {}

  /**
   * A broker that does not respond must not fail or stall the test, so the cursor then has the test's own time. After an
   * error it is empty, and precedes all events.
   */
  public static String mark(ControlApi broker) {
    String byTime = "t" + System.currentTimeMillis();
    FutureTask<String> call = new FutureTask<>(() -> broker.mark().cursor());
    Thread thread = new Thread(call, "ottla-mark");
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
