import java.security.KeyPair;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps key pairs for later test cases. Kafka's harness generates RSA keys even for a cluster without TLS, which takes longer than most tests. No case
 * gets the same pair twice.
 */
public class KeyPairs {
  private static final Map<KeyPair, String> ALGORITHMS = new HashMap<>();
  private static final List<KeyPair> UNUSED = new ArrayList<>();

  /** Returns null if the running case has used every pair of this algorithm. */
  public static synchronized KeyPair take(String algorithm) {
    KeyPair pair = UNUSED.stream().filter(each -> ALGORITHMS.get(each).equals(algorithm)).findFirst().orElse(null);
    UNUSED.remove(pair);
    return pair;
  }

  public static synchronized void keep(String algorithm, KeyPair pair) {
    ALGORITHMS.put(pair, algorithm);
  }

  static synchronized void releaseAll() {
    UNUSED.clear();
    UNUSED.addAll(ALGORITHMS.keySet());
  }
}
