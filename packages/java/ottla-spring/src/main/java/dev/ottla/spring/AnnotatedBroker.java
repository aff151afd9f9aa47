package dev.ottla.spring;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.function.UnaryOperator;
import org.springframework.core.io.DefaultResourceLoader;
import org.springframework.core.io.support.PropertiesLoaderUtils;
import org.springframework.util.Assert;

/** Starts the broker that an {@link EmbeddedOttla} annotation describes. */
final class AnnotatedBroker {
  private AnnotatedBroker() {}

  static EmbeddedOttlaBroker start(EmbeddedOttla annotation, UnaryOperator<String> placeholders) {
    Assert.isTrue(annotation.reset() || !annotation.resetSchemas() && annotation.keepTopics().length == 0,
        "resetSchemas and keepTopics of @EmbeddedOttla need reset = true.");
    String[] topics = Arrays.stream(annotation.topics()).map(placeholders).toArray(String[]::new);
    EmbeddedOttlaBroker broker = new EmbeddedOttlaBroker(annotation.count(), annotation.partitions(), topics);
    if (!annotation.project().isBlank()) {
      broker.project(Path.of(placeholders.apply(annotation.project())));
    }
    // The default is a single 0, which stands for any number of brokers.
    if (!Arrays.equals(annotation.ports(), new int[] {0})) {
      broker.kafkaPorts(annotation.ports());
    }
    if (!annotation.brokerPropertiesLocation().isBlank()) {
      broker.brokerProperties(fromFile(placeholders.apply(annotation.brokerPropertiesLocation()), placeholders));
    }
    for (String text : annotation.brokerProperties()) {
      broker.brokerProperties(fromText(placeholders.apply(text)));
    }
    if (!annotation.bootstrapServersProperty().isBlank()) {
      broker.brokerListProperty(annotation.bootstrapServersProperty());
    }
    new StartOptions(broker, placeholders).apply(annotation);
    broker.adminTimeout(annotation.adminTimeout()).afterPropertiesSet();
    return broker;
  }

  static Map<String, String> fromFile(String location, UnaryOperator<String> placeholders) {
    try {
      Properties properties = PropertiesLoaderUtils.loadProperties(new DefaultResourceLoader().getResource(location));
      return toMap(properties, placeholders);
    } catch (IOException | IllegalArgumentException e) {
      throw new IllegalStateException(
          "Cannot read brokerPropertiesLocation \"" + location + "\": " + e.getMessage(), e);
    }
  }

  private static Map<String, String> fromText(String text) {
    Properties properties = new Properties();
    try {
      properties.load(new StringReader(text));
    } catch (IOException | IllegalArgumentException e) {
      throw new IllegalStateException(
          "Cannot read \"" + text + "\" in brokerProperties of @EmbeddedOttla: " + e.getMessage(), e);
    }
    return toMap(properties, UnaryOperator.identity());
  }

  private static Map<String, String> toMap(Properties properties, UnaryOperator<String> placeholders) {
    Map<String, String> map = new HashMap<>();
    for (String name : properties.stringPropertyNames()) {
      map.put(name, placeholders.apply(properties.getProperty(name)));
    }
    return map;
  }
}
