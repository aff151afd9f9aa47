package dev.ottla.junit;

import dev.ottla.Ottla;
import java.util.Arrays;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;

/** Fails a Spring test whose application does not use the test's broker. This module does not depend on Spring. */
final class SpringCheck {
  private static final String EXTENSION = "org.springframework.test.context.junit.jupiter.SpringExtension";
  private static final String SERVERS =
      "${spring.kafka.bootstrap-servers:} ${spring.kafka.producer.bootstrap-servers:} ${spring.kafka.consumer.bootstrap-servers:}"
          + " ${spring.cloud.stream.kafka.binder.brokers:}";

  private SpringCheck() {}

  static void check(ExtensionContext test, Ottla broker) {
    Class<?> spring = ReflectionSupport.tryToLoadClass(EXTENSION).toOptional().orElse(null);
    if (spring == null || !isExtendedWith(test, spring)) {
      return;
    }
    Object application = ReflectionSupport.invokeMethod(
        ReflectionSupport.findMethod(spring, "getApplicationContext", ExtensionContext.class).orElseThrow(), null, test);
    String servers = call(call(application, "getEnvironment"), "resolvePlaceholders", SERVERS)
        + serversOf(application, "ProducerFactory") + serversOf(application, "ConsumerFactory");
    boolean usesKafka = !servers.isBlank() || (Boolean) call(application, "containsBean", "kafkaAdmin")
        || (Boolean) call(application, "containsBean", "kafkaTemplate")
        || (Boolean) call(application, "containsBean", "kafkaListenerContainerFactory");
    if (usesKafka && Arrays.stream(broker.bootstrapServers().split(",")).noneMatch(address -> names(servers, address))) {
      throw new ExtensionConfigurationException("@OttlaTest does not configure Spring, so the application would keep its"
          + " configured broker. Replace it with @EmbeddedOttla (dev.ottla:ottla-spring), or set"
          + " spring.kafka.bootstrap-servers to bootstrapServers() before the context starts.");
    }
  }

  /** An application may give its factories the address from a property of its own. */
  private static String serversOf(Object application, String factory) {
    return ReflectionSupport.tryToLoadClass("org.springframework.kafka.core.DefaultKafka" + factory).toOptional().stream()
        .flatMap(type -> ((Map<?, ?>) call(application, "getBeansOfType", type)).values().stream())
        .map(bean -> " " + ((Map<?, ?>) call(bean, "getConfigurationProperties")).get("bootstrap.servers"))
        .collect(Collectors.joining());
  }

  private static boolean names(String servers, String address) {
    return servers.replace("localhost:", "127.0.0.1:").contains(address) || servers.contains(address);
  }

  private static boolean isExtendedWith(ExtensionContext scope, Class<?> extension) {
    return AnnotationSupport.findRepeatableAnnotations(scope.getElement(), ExtendWith.class).stream()
            .flatMap(annotation -> Arrays.stream(annotation.value())).anyMatch(extension::isAssignableFrom)
        || scope.getParent().filter(parent -> isExtendedWith(parent, extension)).isPresent();
  }

  private static Object call(Object target, String name, Object... arguments) {
    Class<?>[] types = Arrays.stream(arguments).map(Object::getClass).toArray(Class<?>[]::new);
    return ReflectionSupport.invokeMethod(
        ReflectionSupport.findMethod(target.getClass(), name, types).orElseThrow(), target, arguments);
  }
}
