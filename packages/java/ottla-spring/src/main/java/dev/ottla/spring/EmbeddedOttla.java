package dev.ottla.spring;

import dev.ottla.Ottla;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.function.Consumer;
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
 * <p>A failed test shows the broker's report of what has happened during the test.
 *
 * <p>Placeholders such as <code>${app.topic}</code> are resolved only in a Spring test.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
// JUnit before 5.9 cannot load the second class, and so cannot read any other class in the same annotation.
@ExtendWith(SpringKafkaVersion.Check.class)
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

  /** Numbers a cluster's brokers from 0, as Spring does, instead of from 1. */
  boolean zeroBasedIds() default false;

  /** Resets the broker before each test, and brings back failed brokers after it. Listeners keep running. */
  boolean reset() default false;

  /** Whether the {@link #reset()} also restores the subjects of the schema registry. */
  boolean resetSchemas() default false;

  /** The topics that the {@link #reset()} does not empty. Names may contain placeholders. */
  String[] keepTopics() default {};

  /** The Kafka release that the broker behaves like towards clients, such as {@code "3.9"}. */
  String emulate() default "";

  /** With false, clients get the waits and transient errors of Kafka. Otherwise the project file or OTTLA_SHORTCUTS decides. */
  boolean shortcuts() default true;

  /** The Kafka release whose feature levels new data gets. */
  String releaseVersion() default "";

  /** The address to listen on. The default is 127.0.0.1 and ::1. */
  String host() default "";

  /** The directory that holds the data. By default the data is in memory. */
  String dataDir() default "";

  /** The path of an exported snapshot to start from. */
  String from() default "";

  /** Encrypts all connections. */
  boolean tls() default false;

  /** Requires a SASL login. Each user is {@code name:password}, and the application logs in as the first. */
  String[] users() default {};

  /** Starts a test KDC with a principal for each of the {@link #users()}. */
  boolean kerberos() default false;

  /** Also accepts Amazon MSK's IAM logins, with each user as an access key ID and its secret. */
  boolean awsIam() default false;

  /** Starts a token endpoint for tests, and accepts its tokens. Each user is a client. */
  boolean oidc() default false;

  /** Enforces ACLs, with the first user as a super user. */
  boolean acl() default false;

  /** False switches the schema registry off. */
  boolean schemaRegistry() default true;

  /** The path of a folder whose schemas are registered at startup. */
  String schemaDir() default "";

  /** The path of a file of {@code ottla schemas export} that the registry starts with. */
  String schemaExport() default "";

  /** Also serves the schema registry on this port. 0 takes a free one. */
  int registryPort() default -1;

  /** Serves the metrics and health checks of a single broker on this port. 0 takes a free one. */
  int metricsPort() default -1;

  /** The level of {@link Ottla#log()}, such as {@code "debug"}. */
  String logLevel() default "";

  /** The time limit of the start, in seconds. The default is 2 minutes. */
  int startTimeout() default 0;

  /** Classes with a constructor without parameters that set the options which need objects, such as ACL rules. */
  Class<? extends Consumer<Ottla.Builder>>[] customizers() default {};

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
