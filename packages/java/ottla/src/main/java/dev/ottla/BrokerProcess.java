package dev.ottla;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The child process {@code ottla --managed}. It stops when its standard input closes, and so when the JVM dies. */
final class BrokerProcess {
  private static final long PROTOCOL = 1;
  private static final int KEPT_LINES = 1000;
  private static final int SHOWN_LINES = 20;
  private static final int SPAWN_ATTEMPTS = 50;
  private static final long STOP_TIMEOUT_MS = 30_000;
  private static final long EXIT_TIMEOUT_MS = 5000;

  /** The line that a serving broker prints. */
  record Ready(String version, String bootstrapServers, String httpUrl, String controlUrl, String controlToken,
      String clusterId, List<BrokerAddress> brokers, Integer metricsPort, String schemaRegistryUrl, ClientSettings client,
      KerberosFiles kerberos, String oidcTokenUrl) {}

  private final Installation installation;
  private final Process process;
  private final Deque<String> log = new ArrayDeque<>();
  private final Thread logReader;

  BrokerProcess(Installation installation, String logLevel, Consumer<String> logListener) {
    this.installation = installation;
    ProcessBuilder builder =
        new ProcessBuilder(installation.node().toString(), installation.main().toString(), "--managed", "--options", "-");
    if (logLevel != null) {
      builder.command().addAll(List.of("--log-level", logLevel));
    }
    builder.environment().keySet().removeIf(name -> name.toUpperCase(Locale.ROOT).startsWith("NODE_"));
    builder.environment().put("OTTLA_CACHE_DIR", installation.cache().toString());
    // The child shares the JVM's process group, but must survive a thread dump, and serve shutdown hooks after Ctrl-C.
    builder.environment().put("OTTLA_IGNORE_TERMINAL_SIGNALS", "1");
    process = spawn(builder);
    logReader = background("log", () -> readLines(process.getErrorStream(), line -> remember(line, logListener)));
  }

  private Process spawn(ProcessBuilder builder) {
    for (int attempt = 1; ; attempt++) {
      try {
        return builder.start();
      } catch (IOException e) {
        // ETXTBSY: a child that another thread forked during the unpacking still has the executable open.
        if (attempt == SPAWN_ATTEMPTS || !String.valueOf(e.getMessage()).matches("(?s).*error(=|: )26\\b.*")) {
          throw new OttlaException(OttlaException.START_FAILED, e.getMessage() + ". " + installation.advice(), e);
        }
      }
      try {
        Thread.sleep(100);
      } catch (InterruptedException e) {
        throw interrupted(e);
      }
    }
  }

  /** Sends the options and waits until the broker serves. After a failure, the process has ended. */
  Ready awaitReady(String options, Duration timeout) {
    // An empty map stands for the end of the output.
    BlockingQueue<Map<?, ?>> reports = new LinkedBlockingQueue<>();
    background("output", () -> {
      readLines(process.getInputStream(), line -> report(line, reports));
      reports.add(Map.of());
    });
    // A write can block if the child hangs, so it must not keep this thread from its timeout.
    background("input", () -> send(options));
    try {
      Map<?, ?> report = reports.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
      if (report == null) {
        throw fail("OTTLA_TIMEOUT",
            "Ottla did not start within " + timeout.toMillis() + " ms. Raise startTimeout on a slow machine.");
      }
      if (!"ready".equals(report.get("event"))) {
        throw failureOf(report);
      }
      if (!Long.valueOf(PROTOCOL).equals(report.get("protocol"))) {
        throw fail(OttlaException.START_FAILED, "The broker uses launcher protocol " + report.get("protocol")
            + ", but this library needs " + PROTOCOL + ". Keep one version of dev.ottla:ottla on the class path.");
      }
      return JsonBinder.bind(report, Ready.class);
    } catch (InterruptedException e) {
      process.destroyForcibly();
      throw interrupted(e);
    }
  }

  private OttlaException failureOf(Map<?, ?> report) throws InterruptedException {
    boolean hasExited = process.waitFor(EXIT_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    if (report.get("code") instanceof String code) {
      return fail(code, String.valueOf(report.get("message")));
    }
    String outcome = hasExited ? " exited with status " + process.exitValue() : " closed its output";
    return fail(OttlaException.START_FAILED,
        installation.node() + outcome + " before Ottla served. " + installation.advice());
  }

  private OttlaException fail(String code, String message) throws InterruptedException {
    kill();
    return new OttlaException(code, message + lastLines());
  }

  /** Process.destroyForcibly would also close the pipes, and lose the log lines that are still in them. */
  private void kill() throws InterruptedException {
    process.toHandle().destroyForcibly();
    process.waitFor(EXIT_TIMEOUT_MS, TimeUnit.MILLISECONDS);
    logReader.join(EXIT_TIMEOUT_MS);
  }

  /** A wrapper script in OTTLA_NODE may print lines of its own, which go to the log. */
  private void report(String line, BlockingQueue<Map<?, ?>> reports) {
    try {
      if (JsonParser.parse(line) instanceof Map<?, ?> report && report.containsKey("event")) {
        reports.add(report);
        return;
      }
    } catch (IllegalArgumentException ignored) {
      // The line is not JSON.
    }
    remember(line, null);
  }

  private void send(String options) {
    try {
      process.getOutputStream().write((options + "\n").getBytes(UTF_8));
      process.getOutputStream().flush();
    } catch (IOException ignored) {
      // The child has exited, and its output says why.
    }
  }

  private void remember(String line, Consumer<String> listener) {
    synchronized (log) {
      if (log.size() == KEPT_LINES) {
        log.removeFirst();
      }
      log.addLast(line);
    }
    try {
      if (listener != null) {
        listener.accept(line);
      }
    } catch (RuntimeException | AssertionError e) {
      // The pipe must still be drained, or the broker would block on it.
      Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
    }
  }

  List<String> log() {
    synchronized (log) {
      return List.copyOf(log);
    }
  }

  /** Returns the end of the log, to be appended to a message. */
  String lastLines() {
    List<String> lines = log();
    List<String> last = lines.subList(Math.max(0, lines.size() - SHOWN_LINES), lines.size());
    return last.isEmpty() ? "" : "\nThe broker's last log lines:\n  " + String.join("\n  ", last);
  }

  long pid() {
    return process.pid();
  }

  boolean isAlive() {
    return process.isAlive();
  }

  /** Returns whether the process has ended. Its sockets close a moment before the JVM learns that. */
  boolean hasEnded() {
    try {
      return process.waitFor(1, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return !process.isAlive();
    }
  }

  /** Stops the broker cleanly, and kills it if that takes too long. */
  void stop() {
    try {
      process.getOutputStream().close();
    } catch (IOException ignored) {
      // The child has already exited.
    }
    try {
      process.waitFor(STOP_TIMEOUT_MS, TimeUnit.MILLISECONDS);
      kill();
    } catch (InterruptedException e) {
      process.destroyForcibly();
      Thread.currentThread().interrupt();
    }
  }

  private static void readLines(InputStream stream, Consumer<String> consumer) {
    try (BufferedReader reader = new BufferedReader(new InputStreamReader(stream, UTF_8))) {
      for (String line = reader.readLine(); line != null; line = reader.readLine()) {
        consumer.accept(line);
      }
    } catch (IOException ignored) {
      // Killing the child closes the stream.
    }
  }

  private Thread background(String job, Runnable task) {
    Thread thread = new Thread(task, "ottla-" + process.pid() + "-" + job);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }

  private static OttlaException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new OttlaException(OttlaException.START_FAILED, "The thread was interrupted while Ottla started.", cause);
  }
}
