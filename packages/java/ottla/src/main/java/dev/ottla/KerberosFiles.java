package dev.ottla;

import java.nio.file.Path;
import java.util.List;

/**
 * The test KDC, and the files that clients need to log in with it. They exist while the broker runs.
 *
 * @param serviceName the value for {@code sasl.kerberos.service.name}
 * @param kdcAddress the KDC's address as {@code host:port}
 * @param krb5ConfFile the value for {@code KRB5_CONFIG}, or for {@code java.security.krb5.conf} of another JVM
 * @param propertiesFile the Java client settings that log the first user in with GSSAPI
 * @param librdkafkaFile the same settings for librdkafka and kcat
 */
public record KerberosFiles(String realm, String serviceName, String kdcAddress, Path krb5ConfFile, Path propertiesFile,
    Path librdkafkaFile, List<User> users) {
  /** A user of the start, with a principal such as {@code alice@OTTLA.TEST}. */
  public record User(String username, String principal, Path keytabFile) {}
}
