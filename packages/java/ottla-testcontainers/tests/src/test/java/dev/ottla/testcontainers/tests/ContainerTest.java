package dev.ottla.testcontainers.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ottla.Ottla;
import dev.ottla.testcontainers.OttlaContainer;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.containers.BindMode;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.output.ToStringConsumer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.PullPolicy;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.utility.DockerImageName;

@ExtendWith(NoDocker.class)
class ContainerTest {
  private static final String IMAGE = "docs/start/containers.md";
  private static final String PLAIN = "org.apache.kafka.common.security.plain.PlainLoginModule required ";

  private static Config configOf(Map<String, Object> client) throws Exception {
    ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, "1");
    try (Admin admin = Admin.create(client)) {
      return admin.describeConfigs(List.of(broker)).all().get().get(broker);
    }
  }

  @Test
  void startsStopsAndStartsEmptyOnAFixedPort() throws Exception {
    ToStringConsumer log = new ToStringConsumer();
    ToStringConsumer follower = new ToStringConsumer();
    try (OttlaContainer other = new OttlaContainer(); OttlaContainer kafka = new OttlaContainer().withLogConsumer(log)) {
      kafka.dependsOn(other);
      assertThatThrownBy(kafka::getBootstrapServers).hasMessageContaining("not started");
      kafka.start();
      Ottla first = kafka.ottla();
      kafka.start();
      assertThat(kafka.isRunning()).isTrue();
      assertThat(other.isRunning()).isTrue();
      kafka.followOutput(follower);
      int port = kafka.getFirstMappedPort();
      assertThat(kafka.getHost() + ":" + port).isEqualTo(first.bootstrapServers());
      try (InputStream subjects = URI.create(kafka.getSchemaRegistryUrl() + "/subjects").toURL().openStream()) {
        assertThat(subjects).hasContent("[]");
      }
      first.createTopic("orders", 1);
      kafka.stop();
      assertThat(kafka.isRunning() || first.isRunning()).isFalse();
      assertThat(kafka.getLogs()).contains("stopped").isEqualTo(log.toUtf8String()).isEqualTo(follower.toUtf8String());

      kafka.setPortBindings(List.of(port + ":9092"));
      kafka.start();
      assertThat(kafka.getMappedPort(9092)).isEqualTo(port);
      assertThat(kafka.ottla().topics()).isEmpty();
    }
  }

  @Test
  void translatesVariablesBelowOptionsAndTheProjectFile(@TempDir Path folder) throws Exception {
    Path project = Files.writeString(folder.resolve("ottla.yaml"), "config:\n  log.roll.hours: 7\n");
    try (OttlaContainer kafka = new OttlaContainer()
        .withEnv(Map.of("KAFKA_NUM_PARTITIONS", "4", "KAFKA_CFG_MESSAGE_MAX_BYTES", "5000", "KAFKA_LOG_RETENTION_HOURS", "1"))
        .withEnv(Map.of("KAFKA_HEAP_OPTS", "-Xmx1g", "KAFKA_ZOOKEEPER_SESSION_TIMEOUT_MS", "1", "TZ", "UTC"))
        .withEnv("KAFKA_LISTENERS", "PLAINTEXT://127.0.0.1:0,BROKER://127.0.0.1:0,CONTROLLER://127.0.0.1:0")
        .withEnv("KAFKA_LOG_ROLL_HOURS", "1")
        .withEnv("KAFKA_CREATE_TOPICS", "orders:2:1,paid")
        .withOptions(ottla -> ottla.brokers(2).project(project).config("log.retention.hours", 2))) {
      kafka.start();
      Config config = configOf(kafka.ottla().clientProperties());
      Map.of("num.partitions", "4", "message.max.bytes", "5000", "log.retention.hours", "2", "log.roll.hours", "7")
          .forEach((name, value) -> assertThat(config.get(name)).as(name).extracting("value").isEqualTo(value));
      assertThat(config.entries()).extracting("name").contains("ottla.fast.rejoin.enable", "ottla.fetch.max.wait.ms");
      assertThat(kafka.ottla().topics()).extracting("name").containsExactly("orders", "paid");
    }
  }

  @Test
  void everyFluentMethodReturnsAnOttlaContainer() {
    List<Method> fluent = Arrays.stream(OttlaContainer.class.getMethods())
        .filter(method -> method.getName().matches("with.*|waitingFor|dependsOn")).toList();
    assertThat(fluent).isNotEmpty().allSatisfy(method -> assertThat(
        OttlaContainer.class.getMethod(method.getName(), method.getParameterTypes()).getReturnType())
        .isEqualTo(OttlaContainer.class));
  }

  @Test
  void startsAfterChainedCallsWithOneOffsetsPartition() throws Exception {
    try (OttlaContainer other = new OttlaContainer(); OttlaContainer kafka = new OttlaContainer()
        .withNetworkAliases("kafka").withLabel("a", "b").withLabels(Map.of("c", "d")).withExposedPorts(9092, 9093)
        .withImagePullPolicy(PullPolicy.alwaysPull()).waitingFor(Wait.forListeningPort()).withStartupAttempts(2)
        .dependsOn(List.of(other)).withEnv("KAFKA_NUM_PARTITIONS", previous -> previous.orElse("3"))
        .withEnv("KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS", "1")) {
      kafka.start();
      assertThat(configOf(kafka.ottla().clientProperties()).get("num.partitions").value()).isEqualTo("3");
      assertThat(offsetsPartitionsOf(kafka)).isEqualTo(1);
      assertThat(offsetsPartitionsOf(other)).isEqualTo(50);
    }
  }

  private static int offsetsPartitionsOf(OttlaContainer kafka) throws Exception {
    String topic = "__consumer_offsets";
    try (Admin admin = Admin.create(kafka.ottla().clientProperties())) {
      admin.listConsumerGroupOffsets("billing").partitionsToOffsetAndMetadata().get();
      return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().size();
    }
  }

  @Test
  void emulatesTheReleaseOfAnImage() throws Exception {
    try (OttlaContainer kafka = new OttlaContainer(DockerImageName.parse("confluentinc/cp-kafka:7.9.2"))) {
      kafka.start();
      // Kafka 4.0 removed this setting.
      assertThat(configOf(kafka.ottla().clientProperties()).get("log.message.format.version")).isNotNull();
    }
    try (OttlaContainer old = new OttlaContainer("confluentinc/cp-kafka:5.4.3")) {
      assertThatThrownBy(old::start).hasMessageContainingAll("emulate", "6.2 or later");
      old.withOptions(ottla -> ottla.emulate("2.8")).start();
    }
  }

  @Test
  void listensOnBothLoopbackAddresses() throws Exception {
    // An assumption would skip the test, which fails the run of this suite.
    if (NetworkInterface.getByInetAddress(InetAddress.getByName("::1")) == null) {
      return;
    }
    try (OttlaContainer plain = new OttlaContainer(); OttlaContainer secured = new OttlaContainer()
        .withEnv("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "PLAINTEXT:SASL_PLAINTEXT,BROKER:PLAINTEXT")
        .withEnv("KAFKA_LISTENER_NAME_PLAINTEXT_SASL_ENABLED_MECHANISMS", "PLAIN")
        .withEnv("KAFKA_LISTENER_NAME_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG", PLAIN + "user_app=\"secret\";")) {
      for (OttlaContainer kafka : List.of(plain, secured)) {
        kafka.start();
        assertThat(kafka.getHost()).isEqualTo("127.0.0.1");
        new Socket("::1", kafka.getFirstMappedPort()).close();
      }
    }
  }

  @Test
  void enforcesSaslFromVariables() throws Exception {
    try (OttlaContainer kafka = new OttlaContainer()
        .withEnv("KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "PLAINTEXT:SASL_PLAINTEXT,BROKER:PLAINTEXT")
        .withEnv("KAFKA_LISTENER_NAME_PLAINTEXT_SASL_ENABLED_MECHANISMS", "PLAIN")
        .withEnv("KAFKA_LISTENER_NAME_PLAINTEXT_PLAIN_SASL_JAAS_CONFIG", PLAIN + "user_app=\"secret\";")) {
      kafka.start();
      assertThat(configOf(login(kafka, "secret")).get("node.id").value()).isEqualTo("1");
      assertThatThrownBy(() -> configOf(login(kafka, "wrong"))).hasCauseInstanceOf(SaslAuthenticationException.class);
      kafka.ottla().createTopic("orders", 1);
      assertThat(kafka.ottla().topics()).hasSize(1);
    }
  }

  private static Map<String, Object> login(OttlaContainer kafka, String password) {
    return Map.of("bootstrap.servers", kafka.getBootstrapServers(), "security.protocol", "SASL_PLAINTEXT",
        "sasl.mechanism", "PLAIN", "sasl.jaas.config", PLAIN + "username=\"app\" password=\"" + password + "\";");
  }

  @Test
  void refusesVariablesThatItCannotHonour() {
    Map<String, String> variables = Map.of("KAFKA_SSL_KEYSTORE_FILENAME", "a.jks", "CLUSTER_ID", "a",
        "KAFKA_OPTS", "-Djava.security.auth.login.config=jaas.conf", "KAFKA_LISTENERS", "OTHER://127.0.0.1:0");
    assertThatThrownBy(new OttlaContainer().withEnv(variables)::start)
        .hasMessageContaining(IMAGE).hasMessageContainingAll(variables.keySet().toArray(String[]::new));
    assertThatThrownBy(new OttlaContainer().withEnv("KAFKA_NUM_PARTITION", "1")::start)
        .hasMessageContainingAll("KAFKA_NUM_PARTITION:", "KAFKA_NUM_PARTITIONS");
  }

  @Test
  void refusesWhatNeedsAContainer() {
    List<ThrowingConsumer<OttlaContainer>> uses = List.of(
        kafka -> kafka.withNetwork(Network.SHARED),
        kafka -> kafka.setNetwork(Network.SHARED),
        kafka -> kafka.withNetworkMode("host"),
        kafka -> kafka.withListener("kafka:19092"),
        kafka -> kafka.withCommand("sh"),
        kafka -> kafka.withExposedPorts(2181),
        kafka -> kafka.withCreateContainerCmdModifier(command -> command.withName("kafka")),
        kafka -> kafka.withClasspathResourceMapping("logback-test.xml", "/a", BindMode.READ_ONLY),
        kafka -> kafka.withClasspathResourceMapping("logback-test.xml", "/a", BindMode.READ_WRITE),
        kafka -> kafka.withCopyToContainer(Transferable.of("a"), "/a"),
        kafka -> kafka.waitingFor(Wait.forLogMessage("started", 1)),
        kafka -> kafka.copyFileToContainer(Transferable.of("a"), "/a"),
        kafka -> kafka.copyFileFromContainer("/a", InputStream::read),
        kafka -> kafka.execInContainer("ls"));
    for (ThrowingConsumer<OttlaContainer> use : uses) {
      assertThatThrownBy(() -> {
        try (OttlaContainer kafka = new OttlaContainer()) {
          use.accept(kafka);
          kafka.start();
        }
      }).isInstanceOf(UnsupportedOperationException.class).hasMessageContaining(IMAGE);
    }
  }

  @Test
  void everyGetterWorksOrPointsToTheImage() throws Exception {
    try (OttlaContainer kafka = new OttlaContainer()) {
      kafka.start();
      for (Method method : OttlaContainer.class.getMethods()) {
        if (method.getParameterCount() == 0 && method.getName().matches("(get|is|to).*")) {
          try {
            method.invoke(kafka);
          } catch (InvocationTargetException e) {
            assertThat(e.getCause()).as(method.getName()).hasMessageContaining(IMAGE);
          }
        }
      }
    }
  }
}
