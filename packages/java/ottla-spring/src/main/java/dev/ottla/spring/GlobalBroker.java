package dev.ottla.spring;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.springframework.util.Assert;
import org.springframework.util.StringUtils;

/**
 * The broker of a whole test run, which takes the properties of Spring's global embedded broker. It ends with the JVM,
 * because a build tool may run several test plans, and cached contexts outlive them.
 */
final class GlobalBroker {
  private static final String ENABLED = "ottla.global.enabled";
  private static final String SPRING_ENABLED = "spring.kafka.global.embedded.enabled";
  private static final String PREFIX = "spring.kafka.embedded.";

  private static EmbeddedOttlaBroker broker;
  private static RuntimeException failure;

  private GlobalBroker() {}

  static synchronized void startIfEnabled(Function<String, Optional<String>> properties) {
    String enabled = properties.apply(ENABLED).orElse("false");
    if (broker != null || "false".equalsIgnoreCase(enabled)) {
      return;
    }
    try {
      SpringKafkaVersion.check();
      Assert.isTrue(Boolean.parseBoolean(enabled), () -> "It must be true or false, not \"" + enabled + "\".");
      Assert.isTrue(!Boolean.parseBoolean(properties.apply(SPRING_ENABLED).orElse("")),
          "Remove " + SPRING_ENABLED + ", which starts Apache Kafka.");
      broker = start(properties);
      failure = null;
    } catch (RuntimeException e) {
      failure = e;
      throwIfFailed();
    }
  }

  /** Returns null if there is no global broker. */
  static synchronized EmbeddedOttlaBroker get() {
    // JUnit only logs a listener's exception, after which the application would use its configured broker.
    throwIfFailed();
    return broker;
  }

  private static void throwIfFailed() {
    if (failure != null) {
      throw new IllegalStateException("Cannot start the broker of " + ENABLED + ": " + failure.getMessage(), failure);
    }
  }

  private static EmbeddedOttlaBroker start(Function<String, Optional<String>> properties) {
    EmbeddedOttlaBroker global = new EmbeddedOttlaBroker(
        properties.apply(PREFIX + "count").map(text -> number("count", text)).orElse(1),
        properties.apply(PREFIX + "partitions").map(text -> number("partitions", text))
            .orElse(EmbeddedOttlaBroker.DEFAULT_PARTITIONS),
        elements(properties.apply(PREFIX + "topics").orElse("")));
    String[] ports = elements(properties.apply(PREFIX + "ports").orElse(""));
    if (ports.length > 0) {
      global.kafkaPorts(Arrays.stream(ports).mapToInt(text -> number("ports", text)).toArray());
    }
    global.brokerProperties(properties.apply(PREFIX + "broker.properties.location")
        .map(location -> AnnotatedBroker.fromFile(location, UnaryOperator.identity())).orElse(Map.of()));
    global.project(properties.apply("ottla.global.project").map(Path::of).orElse(null));
    global.afterPropertiesSet();
    return global;
  }

  private static String[] elements(String list) {
    return StringUtils.tokenizeToStringArray(list, ",");
  }

  private static int number(String name, String text) {
    Assert.isTrue(text.matches("\\d{1,9}"), () -> PREFIX + name + " must be a number, not \"" + text + "\".");
    return Integer.parseInt(text);
  }
}
