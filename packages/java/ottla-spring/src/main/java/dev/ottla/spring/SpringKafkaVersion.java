package dev.ottla.spring;

import org.junit.jupiter.api.extension.Extension;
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
    // Without spring-kafka-test, Spring's Assert may be missing too.
    if (!isSupported()) {
      throw new IllegalStateException(
          "ottla-spring needs the dependency spring-kafka-test 3.1 or later (Spring Boot 3.2 or later)."
          + " With an earlier version, call Ottla.start() and set spring.kafka.bootstrap-servers in a @DynamicPropertySource.");
    }
  }

  /** JUnit creates this before it links {@link EmbeddedOttlaExtension}. */
  static final class Check implements Extension {
    Check() {
      check();
      if (!ClassUtils.isPresent("org.junit.jupiter.api.extension.TestInstancePreConstructCallback", null)) {
        throw new IllegalStateException("@EmbeddedOttla needs Spring Boot 3.2 or later, with JUnit 5.9 or later. Upgrade them,"
            + " or call Ottla.start() and set spring.kafka.bootstrap-servers in a @DynamicPropertySource.");
      }
    }
  }
}
