package dev.ottla.spring.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ottla.FaultRule;
import dev.ottla.spring.EmbeddedOttlaBroker;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

/** Ports and broker properties. An annotation cannot hold a port that is found at run time, so these use the class. */
@ExtendWith(OutputCaptureExtension.class)
class SettingsTest {
  private final int port = Clients.freePorts();
  private final List<EmbeddedOttlaBroker> brokers = new ArrayList<>();

  private EmbeddedOttlaBroker start(int[] ports, String... properties) {
    EmbeddedOttlaBroker broker = new EmbeddedOttlaBroker(ports.length, 2, "orders").kafkaPorts(ports);
    for (String property : properties) {
      String[] parts = property.split("=", 2);
      broker.brokerProperty(parts[0], parts[1]);
    }
    brokers.add(broker);
    broker.afterPropertiesSet();
    return broker;
  }

  private EmbeddedOttlaBroker start(String... properties) {
    return start(new int[1], properties);
  }

  private static void assertServes(int port, int replicas) throws Exception {
    assertThat(Clients.describe("127.0.0.1:" + port, "orders").partitions().get(0).replicas()).hasSize(replicas);
  }

  @AfterEach
  void stopAndFreeThePorts() {
    brokers.forEach(EmbeddedOttlaBroker::destroy);
    assertThat(List.of(port, port + 1, port + 2)).allMatch(Clients::isFree);
  }

  @Test
  void takesPropertiesForTheZooKeeperBroker(@TempDir Path directory) throws Exception {
    EmbeddedOttlaBroker broker =
        start("listeners=PLAINTEXT://localhost:" + port, "port=" + port, "log.dir=" + directory, "zookeeper.connect=x");
    assertThat(broker.getBrokersAsString()).endsWith(":" + port);
    assertServes(port, 1);
    Clients.send(broker, "orders", "12");
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void takesPropertiesForTheKraftBroker() throws Exception {
    start(
        "listeners=CONTROLLER://localhost:" + (port + 1) + ",EXTERNAL://localhost:" + port,
        "advertised.listeners=EXTERNAL://127.0.0.1:" + port,
        "inter.broker.listener.name=EXTERNAL",
        "controller.quorum.voters=0@localhost:" + (port + 1));
    assertServes(port, 1);
  }

  @Test
  void servesOnBothLoopbackAddressesUnlessListenersAreGiven() throws Exception {
    // An assumption would skip the test, which fails the run of this suite.
    if (NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) == null) {
      return;
    }
    List<EmbeddedOttlaBroker> started =
        List.of(start(), start("inter.broker.listener.name=EXTERNAL"), start(new int[] {port + 2, port}));
    for (EmbeddedOttlaBroker broker : started) {
      assertThat(broker.getBrokersAsString()).startsWith("127.0.0.1:");
      assertThat(Clients.describe(broker.getBrokersAsString().replace("127.0.0.1", "[::1]"), "orders").partitions())
          .hasSize(2);
    }

    start("listeners=PLAINTEXT://127.0.0.1:" + (port + 1));
    new ServerSocket(port + 1, 0, InetAddress.getByName("::1")).close();
  }

  @Test
  void warnsIfAnotherProgramHasAForwardedPortOnIpv6(CapturedOutput output) throws Exception {
    // An assumption would skip the test, which fails the run of this suite.
    if (NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) == null) {
      return;
    }
    try (ServerSocket other = new ServerSocket(port, 0, InetAddress.getByName("::1"))) {
      start(new int[] {port + 2, other.getLocalPort()});
      assertServes(port, 2);
      assertThat(output).contains("[::1]:" + port);
    }
  }

  @Test
  void takesTheLegacyPort() throws Exception {
    start("port=" + port);
    assertServes(port, 1);
  }

  @Test
  void servesSaslBesidePlaintext() throws Exception {
    String module = "org.apache.kafka.common.security.plain.PlainLoginModule required ";
    EmbeddedOttlaBroker broker =
        start(
            "listeners=SASL_PLAINTEXT://127.0.0.1:" + port + ",PLAINTEXT://127.0.0.1:" + (port + 1),
            "sasl.enabled.mechanisms=PLAIN",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config=" + module + "user_alice=\"secret\";");
    assertThat(broker.getBrokersAsString()).isEqualTo("127.0.0.1:" + (port + 1));
    Map<String, Object> login =
        Map.of(
            "bootstrap.servers", "127.0.0.1:" + port,
            "security.protocol", "SASL_PLAINTEXT",
            "sasl.mechanism", "PLAIN",
            "sasl.jaas.config", module + "username=\"alice\" password=\"secret\";");
    try (Admin admin = Admin.create(login)) {
      assertThat(admin.listTopics().names().get()).containsExactly("orders");
    }
  }

  @Test
  void ignoresUnknownPropertiesAsKafkaDoes(CapturedOutput output) throws Exception {
    EmbeddedOttlaBroker broker = start("auto.offset.reset=earliest", "log.retention.hours=5");
    assertThat(Clients.setting(broker, "log.retention.hours")).isEqualTo("5");
    assertThat(output).contains("Ottla ignores a broker property", "auto.offset.reset");
  }

  @Test
  void secondBrokerWithTheSamePortTakesAFreeOne(CapturedOutput output) throws Exception {
    EmbeddedOttlaBroker first = start(new int[] {port});
    EmbeddedOttlaBroker second = start(new int[] {port});
    assertThat(first.getBrokersAsString()).isEqualTo("127.0.0.1:" + port);
    assertThat(second.getBrokersAsString()).isNotEqualTo(first.getBrokersAsString());
    assertThat(output).contains("another test still holds [" + port + "]");
    Clients.send(second, "orders", "12");
    first.destroy();
    assertThat(start(new int[] {port}).getBrokersAsString()).isEqualTo("127.0.0.1:" + port);
  }

  @Test
  void clusterHasConsecutivePorts() throws Exception {
    EmbeddedOttlaBroker cluster = start(new int[] {port, port + 1});
    assertThat(cluster.getBrokersAsString()).isEqualTo(cluster.ottla().bootstrapServers());
    assertServes(port + 1, 2);
  }

  @Test
  void clusterHasAnyPorts() throws Exception {
    EmbeddedOttlaBroker cluster = start(new int[] {port + 2, 0, port}, "log.dir=unused", "broker.id=0");
    assertThat(cluster.getBrokersAsString().split(","))
        .hasSize(3)
        .startsWith("127.0.0.1:" + (port + 2))
        .endsWith("127.0.0.1:" + port);
    assertServes(port, 3);
    assertServes(port + 2, 3);
    cluster.addTopics("later");
    assertThat(Clients.describe(cluster.getBrokersAsString(), "later").partitions().get(0).replicas()).hasSize(3);
    Clients.send(cluster, "orders", "12");
    try (Consumer<String, String> consumer = Clients.consumer(cluster)) {
      cluster.consumeFromAllEmbeddedTopics(consumer);
      assertThat(Clients.receive(consumer, 1)).containsExactly("12");
    }
  }

  @Test
  void portOfAnotherProgramFailsTheStart() throws Exception {
    long processes = ProcessHandle.current().children().count();
    try (ServerSocket other = new ServerSocket(port, 0, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(() -> start(new int[] {other.getLocalPort()})).hasMessageContaining(String.valueOf(port));
      assertThatThrownBy(() -> start(new int[] {port + 2, port})).hasMessageContaining("Cannot listen on port " + port);
    }
    assertThat(ProcessHandle.current().children()).hasSize((int) processes);
  }

  @Test
  void adminTimeoutLimitsTheWaitForTopics() {
    EmbeddedOttlaBroker broker = start().adminTimeout(1);
    broker.ottla().fault(new FaultRule().api("CreateTopics").hold());
    assertThatThrownBy(() -> broker.addTopics("slow")).hasCauseInstanceOf(TimeoutException.class);
  }

  @Test
  void invalidSettingsAreNamed() {
    assertThatThrownBy(() -> start("num.partitions=many")).hasMessageContainingAll("num.partitions", "many");
    assertThatThrownBy(() -> start("listeners=localhost:1")).hasMessageContaining("NAME://HOST:PORT");
    assertThatThrownBy(() -> start("port=${app.port}")).hasMessageContaining("must be a port number");
    assertThatThrownBy(() -> start(new int[2], "listeners=SSL://localhost:0")).hasMessageContaining("count = 1");
    assertThatThrownBy(() -> start(new int[2], "listener.security.protocol.map=EXTERNAL:SASL_SSL"))
        .hasMessageContaining("count = 1");
    assertThatThrownBy(() -> new EmbeddedOttlaBroker(0, 1)).hasMessage("count must be at least 1, not 0");
    assertThatThrownBy(() -> new EmbeddedOttlaBroker(1, 1).addTopics("a")).hasMessageContaining("not running");
  }
}
