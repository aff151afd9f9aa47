package dev.ottla;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A run of chaos. Closing it stops it. */
public final class Chaos implements AutoCloseable {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration CRASH_WAIT = Duration.ofSeconds(10);

  record CrashWait(@Nullable CrashMoment moment, boolean running) {}

  private final ControlConnection http;
  private final ChaosReport run;
  private final String path;
  /** Completes when the crashes have ended, with their failure or with null. */
  private final CompletableFuture<Throwable> crashes = new CompletableFuture<>();
  private volatile boolean hasStopped;

  Chaos(ControlConnection http, ChaosReport run, ChaosOptions.Crash crash) {
    this.http = http;
    this.run = run;
    this.path = "/chaos/" + ControlConnection.segment(run.id());
    if (crash == null) {
      crashes.complete(null);
    } else {
      Thread thread = new Thread(() -> runCrashes(crash), "ottla-crash");
      thread.setDaemon(true);
      thread.start();
    }
  }

  /** Returns the run's ID. */
  public String id() {
    return run.id();
  }

  /** Returns the seed that repeats the run's schedule. */
  public int seed() {
    return run.seed();
  }

  /** Returns the faults that have hit so far, and the state of each experiment. It also works after the run. */
  public ChaosReport report() {
    return JsonBinder.bind(http.get(path), ChaosReport.class);
  }

  /**
   * Ends the run, and returns when no fault is in force and no crash is in progress. If the crash callback has failed,
   * this throws its exception, or an {@link OttlaException} around a checked one.
   */
  public ChaosReport stop() {
    return stopAfter(0);
  }

  /** Waits up to 60 seconds until this many faults have hit, and then stops. */
  public ChaosReport stopAfter(int faults) {
    return stopAfter(faults, STOP_TIMEOUT);
  }

  /** Stops when this many faults have hit. After the timeout, it stops too, and fails with {@code OTTLA_TIMEOUT}. */
  public ChaosReport stopAfter(int faults, Duration timeout) {
    Object report;
    try {
      report = http.post(path + "/stop", Map.of("afterFaults", faults, "timeoutMs", timeout));
    } catch (OttlaException e) {
      // After another error, such as an invalid argument, the run may continue, so the crashes would never end.
      if ("OTTLA_TIMEOUT".equals(e.code())) {
        finish();
      }
      throw e;
    }
    finish();
    return JsonBinder.bind(report, ChaosReport.class);
  }

  /** Calls {@link #stop()}, unless the run has already been stopped through this object. */
  @Override
  public void close() {
    if (!hasStopped && Thread.currentThread().isInterrupted()) {
      // The run must end, but the thread must not wait for that.
      ControlConnection.THREADS.execute(this::end);
    } else if (!hasStopped) {
      stop();
    }
  }

  void end() {
    try {
      http.post(path + "/stop");
    } catch (OttlaException e) {
      // A run is lost with the broker that started it.
      if (!Set.of("OTTLA_NOT_FOUND", "OTTLA_NOT_RUNNING", "OTTLA_UNREACHABLE").contains(e.code())) {
        throw e;
      }
    }
  }

  private void finish() {
    Throwable failure = Interrupts.await(crashes, "the crash callback");
    hasStopped = true;
    if (failure instanceof RuntimeException unchecked) {
      throw unchecked;
    } else if (failure instanceof Error error) {
      throw error;
    } else if (failure != null) {
      throw new OttlaException("OTTLA_REQUEST_FAILED", "The crash callback failed: " + failure, failure);
    }
  }

  private void runCrashes(ChaosOptions.Crash crash) {
    try {
      crashWhenDue(crash);
      crashes.complete(null);
    } catch (Exception | Error failure) {
      try {
        end();
      } catch (OttlaException e) {
        failure.addSuppressed(e);
      } finally {
        crashes.complete(failure);
      }
    }
  }

  private void crashWhenDue(ChaosOptions.Crash crash) throws Exception {
    for (CrashWait wait = waitForCrash(); wait.running(); wait = waitForCrash()) {
      if (wait.moment() != null) {
        try {
          crash.killAndRestart(wait.moment());
        } catch (Exception | Error failure) {
          try {
            finishCrash(wait.moment().number());
          } catch (OttlaException consequence) {
            failure.addSuppressed(consequence);
          }
          throw failure;
        }
        finishCrash(wait.moment().number());
      }
    }
  }

  CrashWait waitForCrash() {
    return JsonBinder.bind(http.post(path + "/wait", Map.of("timeoutMs", CRASH_WAIT)), CrashWait.class);
  }

  void finishCrash(int number) {
    http.post(path + "/crashed", Map.of("number", number));
  }
}
