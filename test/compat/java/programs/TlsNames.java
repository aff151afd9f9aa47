import java.io.File;
import java.nio.charset.StandardCharsets;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.HexFormat;
import javax.security.auth.x500.X500Principal;
import org.apache.kafka.common.security.ssl.SslPrincipalMapper;

/**
 * Prints how Java and Kafka interpret certificates and names, one line for each result, in Base64.
 *
 * <pre>
 * certificate STORE PASSWORD    the first certificate of a key store, and its subject
 * names HEX...                  each distinguished name, given in DER
 * map (RULES NAME)...           each user name, or "no match"
 * </pre>
 */
public final class TlsNames {
  public static void main(String[] args) throws Exception {
    switch (args[0]) {
      case "certificate" -> {
        KeyStore store = KeyStore.getInstance(new File(args[1]), args[2].toCharArray());
        X509Certificate certificate = (X509Certificate) store.getCertificate(store.aliases().nextElement());
        print(Base64.getEncoder().encodeToString(certificate.getEncoded()));
        print(certificate.getSubjectX500Principal().getName());
      }
      case "names" -> {
        for (int i = 1; i < args.length; i++) print(new X500Principal(HexFormat.of().parseHex(args[i])).getName());
      }
      default -> {
        for (int i = 1; i < args.length; i += 2) print(map(args[i], args[i + 1]));
      }
    }
  }

  private static String map(String rules, String name) {
    try {
      return SslPrincipalMapper.fromRules(rules).getName(name);
    } catch (java.io.IOException e) {
      return "no match";
    }
  }

  private static void print(String text) {
    System.out.println(Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)));
  }
}
