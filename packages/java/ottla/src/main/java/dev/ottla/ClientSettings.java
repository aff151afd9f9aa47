package dev.ottla;

import java.util.LinkedHashMap;
import java.util.Map;

/** What a Kafka client needs to connect, apart from the addresses. The password is null if the launcher gave it. */
record ClientSettings(String securityProtocol, String saslMechanism, String username, String password,
    String caFile, String caCertificate) {
  ClientSettings withMechanism(String mechanism) {
    return new ClientSettings(securityProtocol, mechanism, username, password, caFile, caCertificate);
  }

  Map<String, Object> toProperties(String bootstrapServers, String user, String password) {
    Map<String, Object> properties = new LinkedHashMap<>();
    properties.put("bootstrap.servers", bootstrapServers);
    properties.put("security.protocol", securityProtocol);
    if (caCertificate != null) {
      properties.put("ssl.truststore.type", "PEM");
      properties.put("ssl.truststore.certificates", caCertificate);
    }
    if (saslMechanism != null && password != null) {
      String module = "PLAIN".equals(saslMechanism) ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
      properties.put("sasl.mechanism", saslMechanism);
      properties.put("sasl.jaas.config", "org.apache.kafka.common.security." + module + " required username="
          + quote(user) + " password=" + quote(password) + ";");
    }
    return properties;
  }

  Map<String, Object> toRegistryProperties(String url, String password) {
    Map<String, Object> properties = new LinkedHashMap<>();
    if (url == null) {
      return properties;
    }
    properties.put("schema.registry.url", url);
    if (caCertificate != null) {
      properties.put("schema.registry.ssl.truststore.type", "PEM");
      properties.put("schema.registry.ssl.truststore.certificates", caCertificate);
    }
    if (password != null) {
      properties.put("basic.auth.credentials.source", "USER_INFO");
      properties.put("basic.auth.user.info", username + ":" + password);
    }
    return properties;
  }

  /** Kafka reads the JAAS configuration with a StreamTokenizer, which ends a string at a line break. */
  static String quote(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n").replace("\r", "\\r") + '"';
  }
}
