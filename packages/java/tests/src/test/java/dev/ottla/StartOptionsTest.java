package dev.ottla;

import static dev.ottla.Failures.assertContains;
import static dev.ottla.Failures.assertFails;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class StartOptionsTest {
  @Test
  void listensOnBothLoopbackAddresses() throws Exception {
    // An assumption would skip the test, which fails the run of this suite.
    if (NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) == null) {
      return;
    }
    try (Ottla kafka = Ottla.builder().start()) {
      String[] address = kafka.bootstrapServers().split(":");
      assertEquals("127.0.0.1", address[0]);
      new Socket("::1", Integer.parseInt(address[1])).close();
    }
  }

  @Test
  void securesABroker() throws Exception {
    Ottla.Builder builder = Ottla.builder().tls(true).acl(true).topic("orders", 1);
    try (Ottla kafka = builder.user("alice", "a \"quoted\" \\ password").user("bob", "secret").start();
        KafkaProducer<String, String> alice = new KafkaProducer<>(kafka.producerProperties());
        Admin bob = Admin.create(kafka.clientProperties("bob"))) {
      assertEquals("SASL_SSL", kafka.clientProperties().get("security.protocol"));
      assertEquals(kafka.caCertificate(), Files.readString(kafka.caFile()));
      alice.send(new ProducerRecord<>("orders", "1")).get();
      assertEquals("1", kafka.records("orders").get(0).text());
      ExecutionException denied =
          assertThrows(ExecutionException.class, () -> bob.describeTopics(List.of("orders")).allTopicNames().get());
      assertInstanceOf(TopicAuthorizationException.class, denied.getCause());
    }
  }

  @Test
  void failsOverInACluster() throws Exception {
    try (Ottla kafka = Ottla.builder().brokers(3).topic(new NewTopic("orders").replicas(3)).start();
        KafkaProducer<String, String> producer = new KafkaProducer<>(kafka.producerProperties())) {
      int leader = kafka.leaderOf("orders", 0).orElseThrow();
      kafka.kill(leader);
      producer.send(new ProducerRecord<>("orders", "1")).get();
      assertNotEquals(leader, kafka.leaderOf("orders", 0).orElse(-1));
      assertEquals("down", kafka.cluster().brokers().get(leader - 1).localState());
      kafka.restart(leader);
      assertEquals("1", kafka.awaitRecords("orders", 1).get(0).text());
      assertFails("OTTLA_NO_SUCH_BROKER", "9", () -> kafka.pause(9));
    }
  }

  @Test
  void startsFromASnapshotAndFromItsData(@TempDir Path folder) throws IOException {
    ExportedSnapshot exported;
    try (Ottla kafka = Ottla.builder().topic(new NewTopic("orders").records(NewRecord.of("a", "seed"))).start()) {
      exported = kafka.exportSnapshot(kafka.snapshot());
    }
    try (Ottla kafka = Ottla.builder().from(Files.writeString(folder.resolve("a b.json"), exported.json())).start()) {
      assertEquals("seed", kafka.records("orders").get(0).text());
    }
    Path data = folder.resolve("my data");
    Ottla.builder().from(exported).dataDir(data).releaseVersion("4.3").start().close();
    try (Ottla kafka = Ottla.builder().dataDir(data).start()) {
      assertEquals("seed", kafka.records("orders").get(0).text());
    }
  }

  @Test
  void emulatesARelease() {
    try (Ottla kafka = Ottla.builder().emulate("3.9.1").start()) {
      assertEquals("3.9", kafka.cluster().emulatedRelease());
    }
  }

  @Test
  void appliesSettingsAndStops() throws IOException {
    List<String> lines = new CopyOnWriteArrayList<>();
    Ottla kafka = Ottla.builder().host("127.0.0.1").config("num.partitions", 4).topic("orders").metricsPort(0)
        .logLevel("info").logTo(lines::add).start();
    try (kafka; Socket metrics = new Socket("127.0.0.1", kafka.metricsPort())) {
      assertTrue(metrics.isConnected());
      assertEquals(4, kafka.topic("orders").partitionCount());
    }
    kafka.close();
    assertFalse(kafka.isRunning());
    assertFalse(lines.isEmpty());
    assertEquals(lines, kafka.log());
    assertFails("OTTLA_NOT_RUNNING", lines.get(lines.size() - 1), kafka::topics);
  }

  @Test
  void explainsAFailedStart() throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
      Ottla.Builder builder = Ottla.builder().port(taken.getLocalPort());
      OttlaException failure = assertFails("OTTLA_PORT_IN_USE", "" + taken.getLocalPort(), builder::start);
      assertContains(failure.getMessage(), "in use");
    }
    assertFails("OTTLA_INVALID_CONFIG", "num.partitons", Ottla.builder().config("num.partitons", 3)::start);
    assertFails("OTTLA_INVALID_OPTION", "brokers", Ottla.builder().brokers(-1)::start);
    assertFails("OTTLA_INVALID_OPTION", "exportSnapshot", () -> Ottla.builder().from(new ExportedSnapshot("{")));
  }
}
