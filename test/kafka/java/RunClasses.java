import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/**
 * Reads one request per line of standard input, and runs the class that it names. It prints a line of JSON for each method when all its cases
 * have run, and one at the end of the class. The tests' own output goes to junit.log.
 */
public class RunClasses implements TestExecutionListener {
  // These records match the types in test-jvm.ts and results.ts.
  public record Request(String className, String methods, Set<String> skippedMethods, String logs) {}

  public record CaseResult(String name, String status, long seconds, List<String> errors) {}

  public record MethodResult(String method, List<CaseResult> cases) {}

  public record ClassEnd(boolean isReusable) {}

  /** Stands for the method when the set-up or tear-down of the whole class fails. */
  private static final String WHOLE_CLASS = "(class)";
  /** A test of these classes leaves its cluster running for the later ones. */
  private static final String SHARING_CLASSES = ".*\\.(OffsetsApi|ConnectorRestartApi)IntegrationTest\\].*";
  /** The threads that the JDK and libraries start on demand, and that no test stops. */
  private static final String SHARED_THREADS = String.join("|",
      "process reaper.*", "Attach Listener", "ForkJoinPool.*", "CompletableFutureDelayScheduler", "Keep-Alive-Timer",
      "metrics-meter-tick-thread.*", "scala-execution-context.*", "junit-jupiter-timeout-watcher");
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final PrintStream RESULTS = System.out;

  private final List<CaseResult> cases = new ArrayList<>();
  /** The nodes that were running when each test began. They belong to its class, whose cases share them. */
  private final Map<TestIdentifier, List<OttlaNode>> sharedNodes = new HashMap<>();
  private long startedMs;

  public static void main(String[] args) throws Exception {
    Set<Thread> initialThreads = Thread.getAllStackTraces().keySet();
    // Log4j keeps the stream that it finds first, so the stream stays and its file changes.
    LogFile log = new LogFile();
    System.setOut(new PrintStream(log, true));
    System.setErr(System.out);
    BufferedReader requests = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = requests.readLine(); line != null; line = requests.readLine()) {
      Request request = JSON.readValue(line, Request.class);
      log.switchTo(Path.of(request.logs(), "junit.log"));
      OttlaNode.logs = request.logs();
      run(request);
      // Kafka's harnesses refuse to start if an earlier class left a client running.
      List<String> leaked = Thread.getAllStackTraces().keySet().stream()
          .filter(thread -> !initialThreads.contains(thread) && !thread.getName().matches(SHARED_THREADS))
          .map(Thread::getName)
          .toList();
      System.err.println("Threads left running: " + leaked);
      RESULTS.println(JSON.writeValueAsString(new ClassEnd(leaked.isEmpty())));
    }
    System.exit(0);
  }

  private static class LogFile extends FilterOutputStream {
    LogFile() {
      super(OutputStream.nullOutputStream());
    }

    synchronized void switchTo(Path path) throws IOException {
      out.close();
      out = Files.newOutputStream(path, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
      out.write(bytes, offset, length);
    }
  }

  private static void run(Request request) {
    PostDiscoveryFilter filter = test -> {
      String method = methodOf(test.getSource().orElse(null));
      return FilterResult.includedIf(method.equals(WHOLE_CLASS) || method.matches(request.methods()) && !request.skippedMethods().contains(method));
    };
    LauncherFactory.create().execute(
        LauncherDiscoveryRequestBuilder.request()
            .selectors(DiscoverySelectors.selectClass(request.className()))
            .filters(filter)
            .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
            .configurationParameter("junit.jupiter.params.displayname.default", "{displayName}.{argumentsWithNames}")
            .configurationParameter("junit.jupiter.execution.timeout.default", "300s")
            .build(),
        new RunClasses());
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    startedMs = System.currentTimeMillis();
    sharedNodes.put(test, OttlaNode.running());
    OttlaNode.currentCase = nameOf(test);
  }

  @Override
  public void executionSkipped(TestIdentifier test, String reason) {
    cases.add(new CaseResult(nameOf(test), "disabled", 0, List.of()));
    printIfComplete(test);
  }

  @Override
  public void executionFinished(TestIdentifier test, TestExecutionResult result) {
    List<OttlaNode> shared = sharedNodes.remove(test);
    boolean keepsNodes = test.isTest() && test.getUniqueId().matches(SHARING_CLASSES);
    boolean usedBroker = OttlaNode.killAllExcept(keepsNodes ? OttlaNode.running() : shared);
    KeyPairs.releaseAll();
    List<Throwable> failures = DeferredFailures.drain();
    boolean isAborted = result.getStatus() == TestExecutionResult.Status.ABORTED;
    if (!isAborted) result.getThrowable().ifPresent(failures::add);
    if (test.isTest() || !failures.isEmpty()) {
      for (Throwable failure : failures) {
        System.err.println("=== " + nameOf(test) + " " + test.getDisplayName());
        failure.printStackTrace();
      }
      String status = !failures.isEmpty() ? "failed" : isAborted ? "disabled" : usedBroker ? "passed" : "no-broker";
      long seconds = (System.currentTimeMillis() - startedMs) / 1000;
      cases.add(new CaseResult(nameOf(test), status, seconds, failures.stream().map(RunClasses::describe).distinct().toList()));
    }
    printIfComplete(test);
  }

  private void printIfComplete(TestIdentifier test) {
    if (caseNumberOf(test) != null || cases.isEmpty()) return;
    RESULTS.println(JSON.valueToTree(new MethodResult(nameOf(test), cases)).toString());
    cases.clear();
  }

  /** Returns the place in the test, the error and its causes, on one line. */
  private static String describe(Throwable failure) {
    String difference = DeferredFailures.differenceOf(failure);
    StringBuilder text = new StringBuilder(difference == null ? "" : "[" + difference + "] ");
    Arrays.stream(failure.getStackTrace())
        .filter(frame -> frame.getClassName().matches(".*kafka.*Test(\\$.*)?"))
        .findFirst()
        .ifPresent(frame -> text.append(frame.getFileName()).append(':').append(frame.getLineNumber()).append(' '));
    text.append(failure);
    for (Throwable cause = failure.getCause(); cause != null; cause = cause.getCause()) {
      if (text.indexOf(cause.toString()) < 0) text.append(" Caused by ").append(cause);
    }
    return text.toString().replaceAll("\\s+", " ");
  }

  /** Returns the method, followed by the number of the case if the method is parameterized. */
  private static String nameOf(TestIdentifier test) {
    String method = methodOf(test.getSource().orElse(null));
    return caseNumberOf(test) == null ? method : method + "-" + caseNumberOf(test);
  }

  private static String methodOf(TestSource source) {
    return source instanceof MethodSource method ? method.getMethodName() : WHOLE_CLASS;
  }

  private static String caseNumberOf(TestIdentifier test) {
    String segment = test.getUniqueIdObject().getLastSegment().getValue();
    return segment.startsWith("#") ? segment.substring(1) : null;
  }
}
