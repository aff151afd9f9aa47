package dev.ottla.testcontainers.tests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.ottla.KafkaRecord;
import dev.ottla.spring.EmbeddedOttla;
import dev.ottla.testcontainers.OttlaContainer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.testcontainers.service.connection.ServiceConnection;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;
import org.springframework.test.context.TestContextManager;
import org.testcontainers.junit.jupiter.Container;
import org.testcontainers.junit.jupiter.Testcontainers;
import org.testcontainers.kafka.KafkaContainer;

@ExtendWith(NoDocker.class)
class SpringTest {
  /** Without the container's address, the client fails instead of trying Spring's default address. */
  private static final String NO_DEFAULT = "spring.kafka.bootstrap-servers=unset";

  @Configuration
  @EnableAutoConfiguration
  static class Application {}

  @Configuration
  static class Containers {
    @Bean
    @ServiceConnection
    KafkaContainer kafka() {
      return new OttlaContainer();
    }
  }

  private static void assertConnected(KafkaTemplate<String, String> template, KafkaContainer kafka) {
    template.send("orders", "12").join();
    template.getProducerFactory().reset();
    assertThat(((OttlaContainer) kafka).ottla().records("orders")).extracting(KafkaRecord::text).containsExactly("12");
  }

  @EmbeddedOttla
  @SpringBootTest(classes = {Application.class, Containers.class})
  static class Both {}

  @Test
  void refusesAnEmbeddedBrokerThatTheApplicationWouldNotUse() {
    assertThatThrownBy(new TestContextManager(Both.class).getTestContext()::getApplicationContext)
        .hasStackTraceContaining("instead of @EmbeddedOttla");
  }

  @Nested
  @Testcontainers
  @SpringBootTest(classes = Application.class, properties = NO_DEFAULT)
  class AsServiceConnection {
    @Container @ServiceConnection static KafkaContainer kafka = new OttlaContainer();

    @Test
    void connects(@Autowired KafkaTemplate<String, String> template) {
      assertConnected(template, kafka);
    }
  }

  @Nested
  @Testcontainers
  @SpringBootTest(classes = Application.class, properties = NO_DEFAULT)
  class AsDynamicProperty {
    @Container static KafkaContainer kafka = new OttlaContainer();

    @DynamicPropertySource
    static void properties(DynamicPropertyRegistry registry) {
      registry.add("spring.kafka.bootstrap-servers", kafka::getBootstrapServers);
    }

    @Test
    void connects(@Autowired KafkaTemplate<String, String> template) {
      assertConnected(template, kafka);
    }
  }

  @Nested
  @SpringBootTest(classes = {Application.class, Containers.class}, properties = NO_DEFAULT)
  class AsBean {
    @Test
    void connects(@Autowired KafkaTemplate<String, String> template, @Autowired KafkaContainer kafka) {
      assertConnected(template, kafka);
    }
  }
}
