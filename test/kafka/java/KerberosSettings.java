import java.util.Properties;
import kafka.server.KafkaConfig;
import org.apache.kafka.security.JaasTestUtils;

/** Adapts a node's settings to the tests that use Kerberos. The settings of the tests' clients are not changed. */
class KerberosSettings {
  private static final String MECHANISMS = "sasl.enabled.mechanisms";
  /** No client of these tests uses this mechanism on the inter-broker listener. */
  private static final String BETWEEN_BROKERS = "SCRAM-SHA-512";

  static void apply(Properties settings, KafkaConfig config) {
    String krb5Conf = System.getProperty("java.security.krb5.conf");
    if (krb5Conf != null) settings.put("ottla.sasl.kerberos.config.file", krb5Conf);
    boolean logsInWithGssapi = settings.getProperty("process.roles").contains("broker")
        && config.interBrokerSecurityProtocol().name.startsWith("SASL_")
        && config.saslMechanismInterBrokerProtocol().equals("GSSAPI");
    if (logsInWithGssapi) useScramBetweenBrokers(settings, config);
  }

  /** Ottla does not log in with GSSAPI. The SCRAM user has the short name of the brokers' Kerberos principal, so the tests' ACLs apply to it. */
  private static void useScramBetweenBrokers(Properties settings, KafkaConfig config) {
    String listenerMechanisms = config.interBrokerListenerName().configPrefix() + MECHANISMS;
    String enabled = settings.getProperty(listenerMechanisms, settings.getProperty(MECHANISMS, "GSSAPI"));
    settings.put(listenerMechanisms, enabled + "," + BETWEEN_BROKERS);
    settings.put("sasl.mechanism.inter.broker.protocol", BETWEEN_BROKERS);
    settings.put(config.interBrokerListenerName().saslMechanismConfigPrefix(BETWEEN_BROKERS) + "sasl.jaas.config",
        "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%1$s\" password=\"test\" user_%1$s=\"test\";"
            .formatted(JaasTestUtils.KAFKA_SERVER_PRINCIPAL_UNQUALIFIED_NAME));
  }
}
