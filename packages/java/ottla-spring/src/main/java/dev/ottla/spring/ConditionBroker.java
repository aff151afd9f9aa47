package dev.ottla.spring;

import java.lang.reflect.Field;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.kafka.test.condition.EmbeddedKafkaCondition;

/**
 * Sets the result of {@link EmbeddedKafkaCondition#getBroker()}, which existing tests without an application context
 * call. spring-kafka has no setter for it.
 */
final class ConditionBroker {
  private ConditionBroker() {}

  /** Returns the previous broker of this thread. Both brokers may be null. */
  static EmbeddedKafkaBroker replace(EmbeddedKafkaBroker broker) {
    try {
      Field field = EmbeddedKafkaCondition.class.getDeclaredField("BROKERS");
      field.setAccessible(true);
      @SuppressWarnings("unchecked")
      ThreadLocal<EmbeddedKafkaBroker> current = (ThreadLocal<EmbeddedKafkaBroker>) field.get(null);
      EmbeddedKafkaBroker previous = current.get();
      current.set(broker);
      return previous;
    } catch (ReflectiveOperationException | RuntimeException e) {
      EmbeddedOttlaBroker.LOGGER.warn(
          "EmbeddedKafkaCondition.getBroker() cannot return Ottla with this version of spring-kafka."
              + " Take an EmbeddedKafkaBroker parameter instead.",
          e);
      return null;
    }
  }
}
