package dev.ottla;

import static dev.ottla.Failures.assertContains;
import static dev.ottla.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.ottla.junit.OttlaTest;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ProjectTest {
  @Test
  @OttlaTest(project = "src/test/resources/ottla.yaml")
  void connectsToTheClusterOfAProject(Ottla kafka) {
    assertEquals(3, kafka.brokers().size());
    assertContains(kafka.clientProperties().toString(), "password=\"secret\"");
    ConnectOptions options = new ConnectOptions().ca(kafka.caCertificate());
    assertFails("OTTLA_NOT_AUTHENTICATED", "", () -> Ottla.connect(kafka.bootstrapServers(), options));
    try (Ottla remote = Ottla.connect(kafka.bootstrapServers(), options.user("alice", "secret"))) {
      assertEquals(kafka.clientProperties(), remote.clientProperties());
      remote.produce("orders", "a", "1");
    }
    assertEquals(1, kafka.records("orders").size());
  }

  @Test
  @OttlaTest
  void findsTheBrokerInTheEnvironment(Ottla kafka) {
    assertFails("OTTLA_INVALID_ARGUMENT", "ottla run", () -> Connector.connect(Map.of()));
    String address = kafka.bootstrapServers();
    for (String described : new String[] {address, "other"}) {
      String info = JsonWriter.write(Map.of("bootstrapServers", described, "controlUrl", kafka.httpUrl().toString(),
          "client", Map.of(), "version", "described"));
      Ottla remote = Connector.connect(Map.of("OTTLA_BOOTSTRAP", address, "OTTLA_BROKER_INFO", info));
      assertEquals(described.equals(address) ? "described" : kafka.version(), remote.version());
    }
  }
}
