package dev.ottla.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.core.annotation.AliasFor;
import org.springframework.kafka.test.EmbeddedKafkaBroker;
import org.springframework.test.context.aot.DisabledInAotMode;

/**
 * Starts Ottla for a test class. It replaces {@code @EmbeddedKafka}, and has the attributes of that annotation in
 * spring-kafka 3.3 and 4.
 *
 * <p>In a Spring test, the broker lives as long as the application context, which gets an {@link EmbeddedKafkaBroker}
 * bean and an {@link dev.ottla.Ottla} bean. In a plain JUnit Jupiter test, it lives as long as the class runs, and
 * constructors and methods can take both types as parameters.
 *
 * <p>The property {@code ottla.schema.registry.url} holds the URL of the broker's schema registry. That URL is also the
 * default of {@code spring.kafka.properties.schema.registry.url}.
 *
 * <p>Placeholders such as <code>${app.topic}</code> are resolved only in a Spring test.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(EmbeddedOttlaExtension.class)
@DisabledInAotMode
public @interface EmbeddedOttla {
  /** An alias for {@link #count()}. */
  @AliasFor("count")
  int value() default 1;

  /** The number of brokers. */
  @AliasFor("value")
  int count() default 1;

  /** The path of an ottla.yaml file. Attributes take precedence over it, unless they have their default values. */
  String project() default "";

  /** One port for each broker. 0 takes a free port. */
  int[] ports() default {0};

  /** The number of partitions of {@link #topics()}, and the default for topics that are created later. */
  int partitions() default EmbeddedOttlaBroker.DEFAULT_PARTITIONS;

  /** The topics to create, with a replica on every broker. Names may contain placeholders. */
  String[] topics() default {};

  /** Broker settings as {@code name=value}, in the syntax of a properties file. They may contain placeholders. */
  String[] brokerProperties() default {};

  /**
   * A properties file with more broker settings, such as {@code classpath:broker.properties}. The location and the
   * values may contain placeholders. {@link #brokerProperties()} take precedence.
   */
  String brokerPropertiesLocation() default "";

  /** The property that receives the bootstrap servers, in addition to {@code spring.embedded.kafka.brokers}. */
  String bootstrapServersProperty() default EmbeddedOttlaBroker.BOOTSTRAP_SERVERS_PROPERTY;

  /** The time limit of {@link EmbeddedKafkaBroker#addTopics(String...)} and its variants, in seconds. */
  int adminTimeout() default EmbeddedKafkaBroker.DEFAULT_ADMIN_TIMEOUT;

  /** Has no effect, because Ottla always shuts down in a controlled way. */
  boolean controlledShutdown() default false;

  /** Has no effect, because Ottla always uses KRaft. */
  boolean kraft() default false;

  /** Has no effect, because there is no ZooKeeper. */
  int zookeeperPort() default 0;

  /** Has no effect, because there is no ZooKeeper. */
  int zkConnectionTimeout() default 18_000;

  /** Has no effect, because there is no ZooKeeper. */
  int zkSessionTimeout() default 18_000;
}
