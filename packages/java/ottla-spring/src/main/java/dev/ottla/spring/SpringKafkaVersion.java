package dev.ottla.spring;

import org.junit.jupiter.api.extension.Extension;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/** {@code EmbeddedKafkaBroker} was a class before spring-kafka 3.1, so {@link EmbeddedOttlaBroker} cannot be loaded there. */
final class SpringKafkaVersion {
  private SpringKafkaVersion() {}

  static boolean isSupported() {
    try {
      return ClassUtils.forName("org.springframework.kafka.test.EmbeddedKafkaBroker", null).isInterface();
    } catch (ClassNotFoundException | LinkageError e) {
      return false;
    }
  }

  static void check() {
    Assert.state(isSupported(), "ottla-spring needs the dependency spring-kafka-test 3.1 or later (Spring Boot 3.2 or later)."
        + " With an earlier version, call Ottla.start() and set spring.kafka.bootstrap-servers in a @DynamicPropertySource.");
  }

  /** JUnit creates this before it links {@link EmbeddedOttlaExtension}. */
  static final class Check implements Extension {
    Check() {
      check();
    }
  }
}
