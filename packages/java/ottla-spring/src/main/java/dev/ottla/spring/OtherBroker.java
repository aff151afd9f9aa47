package dev.ottla.spring;

import java.util.stream.Stream;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.util.ClassUtils;

/** Detects that an application uses another broker, in which case assertions on an idle Ottla could pass wrongly. */
final class OtherBroker {
  private OtherBroker() {}

  /** Spring Boot prefers a service connection to every property. Its interface has moved in Boot 4. */
  static boolean hasServiceConnection(ListableBeanFactory beans) {
    return Stream.of("autoconfigure.kafka", "kafka.autoconfigure")
        .map(part -> "org.springframework.boot." + part + ".KafkaConnectionDetails")
        .filter(name -> ClassUtils.isPresent(name, null))
        .flatMap(name -> Stream.of(beans.getBeanNamesForType(ClassUtils.resolveClassName(name, null), true, false)))
        .map(bean -> beans.getType(bean, false))
        .anyMatch(type -> type != null && type.getName().endsWith("ContainerConnectionDetails"));
  }

  /** Until a broker bean starts, the system property that Spring Boot binds holds the address of an earlier broker. */
  static void startBeforeClients(ConfigurableListableBeanFactory beans) {
    String[] brokers = beans.getBeanNamesForType(EmbeddedKafkaBroker.class, true, false);
    Stream.of(beans.getBeanDefinitionNames()).filter(name -> name.startsWith("spring.kafka-org.springframework.boot."))
        .forEach(name -> beans.getBeanDefinition(name).setDependsOn(brokers));
  }

  static boolean replaces(EmbeddedOttlaBroker global, ConfigurableApplicationContext context) {
    ListableBeanFactory beans = context.getBeanFactory();
    if (hasServiceConnection(beans) || beans.getBeanNamesForType(EmbeddedKafkaBroker.class, true, false).length > 0) {
      return true;
    }
    try {
      return !context.getEnvironment().resolvePlaceholders("${" + EmbeddedOttlaBroker.BOOTSTRAP_SERVERS_PROPERTY + "}")
          .contains(global.getBrokersAsString());
    } catch (IllegalStateException e) {
      // The property is the address of a container that has not started yet.
      return true;
    }
  }
}
