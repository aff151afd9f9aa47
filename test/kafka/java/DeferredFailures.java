import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.opentest4j.AssertionFailedError;

/**
 * Lets a test continue after a comparison that failed only because of wording, order or a JMX metric, so that this does not hide the checks
 * that follow. The test still fails, with every failure that it met.
 */
public class DeferredFailures {
  /** Stands for the value of a JMX metric, which Ottla does not have. */
  public static final long MISSING_METRIC = Long.MIN_VALUE;

  private static final int FAILURES_MAX = 200;
  /** Defers every failed assertEquals and assertTrue. This helps to diagnose a test, but breaks the retry loops of some. */
  private static final boolean KEEP_GOING = Boolean.getBoolean("ottla.keepGoing");
  private static final List<Throwable> FAILURES = new ArrayList<>();

  /** Returns false if the assertion must throw. */
  public static synchronized boolean defer(AssertionFailedError error) {
    if (FAILURES.size() >= FAILURES_MAX) return false;
    // A retry loop relies on the exception.
    if (hasFrame(error, "(?i).*kafka.*[.$](retry|waitFor|waitUntil|tryUntil).*")) return false;
    boolean isDeferred = differenceOf(error) != null || KEEP_GOING && hasFrame(error, ".*Assertions\\.assert(Equals|True)\\(.*");
    if (isDeferred) FAILURES.add(error);
    return isDeferred;
  }

  static synchronized List<Throwable> drain() {
    List<Throwable> failures = new ArrayList<>(FAILURES);
    FAILURES.clear();
    return failures;
  }

  /** Returns the only way in which the two sides of a failed comparison differ, or null if they differ in substance. */
  static String differenceOf(Throwable failure) {
    if (!(failure instanceof AssertionFailedError error) || !error.isExpectedDefined() || !error.isActualDefined()) return null;
    if (Objects.equals(error.getActual().getEphemeralValue(), MISSING_METRIC)) return "metric";
    String expected = error.getExpected().getStringRepresentation();
    String actual = error.getActual().getStringRepresentation();
    if (error.getExpected().getEphemeralValue() instanceof String && error.getActual().getEphemeralValue() instanceof String) {
      boolean differsOnlyInNumbers = expected.replaceAll("\\d+", "").equals(actual.replaceAll("\\d+", ""));
      return isSentence(expected) && isSentence(actual) && !differsOnlyInNumbers ? "wording" : null;
    }
    if (expected.equals(actual)) return null;
    if (withoutMessages(expected).equals(withoutMessages(actual))) return "wording";
    return sortedWords(expected).equals(sortedWords(actual)) ? "order" : null;
  }

  private static List<String> sortedWords(String text) {
    return Arrays.stream(text.split("[^\\w=-]+")).sorted().toList();
  }

  private static boolean isSentence(String text) {
    return !text.strip().contains("\n") && text.strip().split(" ").length > 2;
  }

  private static String withoutMessages(String response) {
    return response.replaceAll("([eE]rrorMessage|statusDetail)=(null|'.*?')(?=, \\w+=|\\)(\\]|,|\\)|$))", "$1");
  }

  private static boolean hasFrame(Throwable error, String pattern) {
    return Arrays.stream(error.getStackTrace()).anyMatch(frame -> frame.toString().matches(pattern));
  }
}
