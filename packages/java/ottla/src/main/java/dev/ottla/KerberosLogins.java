package dev.ottla;

import static dev.ottla.ClientSettings.quote;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;

/** Creates GSSAPI client settings, and shares the JVM's only Kerberos configuration among the brokers. */
final class KerberosLogins {
  private static final String CONFIG_PROPERTY = "java.security.krb5.conf";

  /** The open brokers that have returned client settings. The property points to the last one. */
  private static final Deque<KerberosFiles> IN_USE = new ArrayDeque<>();

  private static String originalConfig;
  private static long loginCount;

  private KerberosLogins() {}

  /** Points the JVM to this KDC, and returns the SASL settings for one of its users. */
  static synchronized Map<String, Object> prepare(KerberosFiles files, String username) {
    KerberosFiles.User user = files.users().stream().filter(each -> each.username().equals(username)).findFirst().orElseThrow();
    if (!ownsConfig()) {
      originalConfig = System.getProperty(CONFIG_PROPERTY);
    }
    IN_USE.remove(files);
    IN_USE.addLast(files);
    System.setProperty(CONFIG_PROPERTY, configOf(files));
    // The JVM reads the file again only during a login with refreshKrb5Config. Kafka skips the login if an open client
    // has the same JAAS entry, so an option that the module ignores makes each entry unique.
    loginCount++;
    String entry = "com.sun.security.auth.module.Krb5LoginModule required useKeyTab=true storeKey=true doNotPrompt=true"
        + " refreshKrb5Config=true keyTab=" + quote(user.keytabFile().toString()) + " principal=" + quote(user.principal())
        + " ottlaLogin=\"" + loginCount + "\";";
    // Kafka stops refreshing a ticket that lasts less than the time between logins, which is a minute by default. With 0,
    // it would retry without a pause while the KDC is down.
    return Map.of("sasl.mechanism", "GSSAPI", "sasl.kerberos.service.name", files.serviceName(), "sasl.jaas.config", entry,
        "sasl.kerberos.min.time.before.relogin", "100");
  }

  /** Restores the previous configuration, unless the application has set its own in the meantime. */
  static synchronized void release(KerberosFiles files) {
    boolean wasOwned = ownsConfig();
    // A later broker with the same data directory can have equal files.
    if (!IN_USE.removeIf(each -> each == files) || !wasOwned) {
      return;
    }
    String previous = IN_USE.isEmpty() ? originalConfig : configOf(IN_USE.getLast());
    if (previous == null) {
      System.clearProperty(CONFIG_PROPERTY);
    } else {
      System.setProperty(CONFIG_PROPERTY, previous);
    }
  }

  private static boolean ownsConfig() {
    return !IN_USE.isEmpty() && configOf(IN_USE.getLast()).equals(System.getProperty(CONFIG_PROPERTY));
  }

  private static String configOf(KerberosFiles files) {
    return files.krb5ConfFile().toString();
  }
}
