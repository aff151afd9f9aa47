import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.opentest4j.AssertionFailedError;

/**
 * Lets a test continue after it compared a message that Ottla words differently, so that the message does not hide the checks that follow
 * it. The test still fails, with every failure that it met.
 */
public class DeferredFailures {
  private static final int FAILURES_MAX = 200;
  /** Defers every failed assertEquals and assertTrue. This helps to diagnose a test, but breaks the retry loops of some. */
  private static final boolean KEEP_GOING = Boolean.getBoolean("ottla.keepGoing");
  private static final List<Throwable> FAILURES = new ArrayList<>();

  /** Returns false if the assertion must throw. */
  public static synchronized boolean defer(AssertionFailedError error) {
    if (FAILURES.size() >= FAILURES_MAX) return false;
    // A retry loop relies on the exception.
    if (hasFrame(error, "(?i).*kafka.*[.$](retry|waitFor|waitUntil|tryUntil).*")) return false;
    boolean isDeferred = differsInWording(error) || KEEP_GOING && hasFrame(error, ".*Assertions\\.assert(Equals|True)\\(.*");
    if (isDeferred) FAILURES.add(error);
    return isDeferred;
  }

  static synchronized List<Throwable> drain() {
    List<Throwable> failures = new ArrayList<>(FAILURES);
    FAILURES.clear();
    return failures;
  }

  /** Returns true for two sentences, and for two responses that are equal except for their error messages. */
  static boolean differsInWording(Throwable failure) {
    if (!(failure instanceof AssertionFailedError error) || !error.isExpectedDefined() || !error.isActualDefined()) return false;
    if (error.getExpected().getEphemeralValue() instanceof String expected && error.getActual().getEphemeralValue() instanceof String actual) {
      boolean differsOnlyInNumbers = expected.replaceAll("\\d+", "").equals(actual.replaceAll("\\d+", ""));
      return isSentence(expected) && isSentence(actual) && !differsOnlyInNumbers;
    }
    String expected = error.getExpected().getStringRepresentation();
    String actual = error.getActual().getStringRepresentation();
    return !expected.equals(actual) && withoutMessages(expected).equals(withoutMessages(actual));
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
