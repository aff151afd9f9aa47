package dev.ottla.spring.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ottla.FaultRule;
import dev.ottla.NewTopic;
import dev.ottla.Ottla;
import dev.ottla.junit.OttlaTest;
import dev.ottla.spring.EmbeddedOttla;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.config.TopicBuilder;
import org.springframework.kafka.core.DefaultKafkaProducerFactory;
import org.springframework.kafka.core.KafkaAdmin;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestExecutionListeners;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

class FailureTest {
  private static void fail(Ottla kafka) {
    kafka.createTopic(new NewTopic("during"));
    kafka.fault(new FaultRule().api("Produce").topic("misspelled").error("NOT_ENOUGH_REPLICAS"));
    throw new AssertionError("no invoice");
  }

  @Configuration(proxyBeanMethods = false)
  @EnableAutoConfiguration
  static class SmallSegments {
    @Bean
    KafkaAdmin.NewTopics topics() {
      return new KafkaAdmin.NewTopics(TopicBuilder.name("small").config("segment.bytes", "1024").build());
    }
  }

  @SpringBootTest(classes = SmallSegments.class, properties = "logging.level.org.springframework.kafka.core.KafkaAdmin=off")
  @DirtiesContext
  @EmbeddedOttla
  static class InSpring {
    @Test
    void fails(@Autowired Ottla kafka) {
      fail(kafka);
    }
  }

  @EmbeddedOttla(reset = true)
  static class AfterReset extends InSpring {}

  @EmbeddedOttla
  static class Plain {
    @Test
    void fails(Ottla kafka) {
      fail(kafka);
    }
  }

  @Test
  void showsEventsAndUnhitFaults() {
    for (Class<?> testClass : List.of(InSpring.class, AfterReset.class, Plain.class)) {
      Throwable failure = Runs.failure(testClass);
      assertThat(failure).hasMessage("no invoice");
      assertThat(failure.getSuppressed()).hasSize(1);
      String report = failure.getSuppressed()[0].getMessage();
      assertThat(report).containsSubsequence("this test began", "misspelled", "never hit", "topic-created", "during");
      if (testClass != Plain.class) {
        assertThat(report).containsSubsequence("Rejected before this test", "segment.bytes", "emulate option to 3.9");
      }
    }
  }

  abstract static class Passing {
    @Test
    void passes() {}
  }

  @Configuration(proxyBeanMethods = false)
  static class Connection {
    @Bean
    @ServiceConnection
    Ottla kafka() {
      return Ottla.start();
    }
  }

  @SpringJUnitConfig(Connection.class)
  static class WithConnection extends Passing {}

  @Test
  void refusesServiceConnection() {
    assertThat(Runs.failure(WithConnection.class)).cause().hasMessageStartingWith("Spring Boot ignores @ServiceConnection");
    // This check needs only the core jar.
    assertThatThrownBy(new Connection()::kafka).hasMessageContaining("Return an OttlaContainer");
  }

  @SpringJUnitConfig(ContextTest.Empty.class)
  @TestPropertySource(properties = "spring.kafka.bootstrap-servers=127.0.0.1:0")
  @OttlaTest
  static class Unconnected extends Passing {}

  static class ConnectedByHand extends Unconnected {
    private static String servers;

    @BeforeAll
    static void remember(Ottla kafka) {
      servers = kafka.bootstrapServers();
    }

    @DynamicPropertySource
    static void connect(DynamicPropertyRegistry properties) {
      properties.add("spring.kafka.bootstrap-servers", () -> servers);
    }
  }

  @SpringJUnitConfig
  @OttlaTest
  static class WithOwnFactory extends Passing {
    private static String servers;

    @BeforeAll
    static void remember(Ottla kafka) {
      servers = kafka.bootstrapServers();
    }

    @Configuration(proxyBeanMethods = false)
    static class Producers {
      @Bean
      ProducerFactory<String, String> factory() {
        return new DefaultKafkaProducerFactory<>(Map.of("bootstrap.servers", servers));
      }

      @Bean
      KafkaTemplate<String, String> kafkaTemplate(ProducerFactory<String, String> factory) {
        return new KafkaTemplate<>(factory);
      }
    }
  }

  @Test
  void refusesOttlaTestUnlessTheApplicationUsesItsBroker() {
    assertThat(Runs.failure(Unconnected.class)).hasMessageContaining("Replace it with @EmbeddedOttla");
    assertThat(Runs.failures(Map.of(), ConnectedByHand.class)).isEmpty();
    assertThat(Runs.failures(Map.of(), WithOwnFactory.class)).isEmpty();
  }

  @TestExecutionListeners
  static class WithoutListeners extends AfterReset {}

  @EmbeddedOttla(resetSchemas = true)
  static class OnlySchemas extends Passing {}

  @Test
  void refusesAResetThatWouldNotHappen() {
    assertThat(Runs.failure(WithoutListeners.class)).hasStackTraceContaining("MERGE_WITH_DEFAULTS");
    assertThat(Runs.failure(OnlySchemas.class)).hasMessageContaining("need reset = true");
  }
}
