package dev.ottla.spring.tests;

import static org.assertj.core.api.Assertions.assertThat;

import dev.ottla.Ottla;
import dev.ottla.spring.EmbeddedOttla;
import dev.ottla.spring.EmbeddedOttlaBroker;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

/** The global broker lasts as long as its JVM, so this test starts another. */
class GlobalTest {
  private static final Set<Ottla> BROKERS = new HashSet<>();

  @SpringJUnitConfig(ContextTest.Empty.class)
  @DirtiesContext
  static class First {
    @Test
    void writes(@Autowired Ottla kafka, @Value("${spring.kafka.bootstrap-servers}") String servers) {
      assertThat(servers).isEqualTo(kafka.bootstrapServers());
      assertThat(kafka.topic("b").partitionCount()).isEqualTo(5);
      BROKERS.add(kafka);
    }
  }

  static class Second extends First {}

  @EmbeddedOttla(topics = "b", partitions = 5)
  static class Annotated extends First {}

  @EnableAutoConfiguration
  static class BrokerBean {
    /** This makes Spring Boot read the address before it would create the broker. */
    @Autowired KafkaAdmin admin;

    @Bean
    static EmbeddedOttlaBroker broker() {
      return new EmbeddedOttlaBroker(1, 1);
    }
  }

  @SpringJUnitConfig(BrokerBean.class)
  static class OwnBean {
    @Test
    void usesIt(@Autowired EmbeddedOttlaBroker broker, @Autowired KafkaAdmin admin) {
      assertThat(admin.getConfigurationProperties().get("bootstrap.servers")).asString().contains(broker.getBrokersAsString());
    }
  }

  @SpringJUnitConfig(ContextTest.Empty.class)
  @TestPropertySource(properties = "spring.kafka.bootstrap-servers=127.0.0.1:0")
  static class OwnAddress {
    @Test
    void getsNothingOfTheGlobalBroker(ApplicationContext context) {
      assertThat(context.getBeansOfType(Ottla.class)).isEmpty();
      assertThat(context.getEnvironment().getProperty("spring.kafka.properties.schema.registry.url")).isNull();
    }
  }

  public static void main(String[] args) {
    assertThat(Runs.failures(Map.of("ottla.global.enabled", "true", "spring.kafka.embedded.count", "two"), First.class).get(0))
        .hasStackTraceContaining("spring.kafka.embedded.count must be a number");
    Map<String, String> properties =
        Map.of("ottla.global.enabled", "true ", "spring.kafka.embedded.topics", "a, b", "spring.kafka.embedded.partitions", "5");
    assertThat(Runs.failures(properties, First.class, Second.class)).isEmpty();
    assertThat(BROKERS).extracting(Ottla::bootstrapServers).containsExactly(System.getProperty("spring.embedded.kafka.brokers"));
    assertThat(Runs.failures(properties, Annotated.class, First.class)).isEmpty();
    assertThat(BROKERS).hasSize(2);
    assertThat(Runs.failures(properties, OwnBean.class, OwnAddress.class, First.class)).isEmpty();
  }

  @Test
  void onePropertyGivesAllTestsOneBroker() throws Exception {
    Process jvm = new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), GlobalTest.class.getName())
        .redirectErrorStream(true).start();
    String output = new String(jvm.getInputStream().readAllBytes());
    assertThat(jvm.waitFor()).as(output).isZero();
  }
}
