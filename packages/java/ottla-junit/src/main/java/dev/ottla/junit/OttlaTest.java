package dev.ottla.junit;

import dev.ottla.Ottla;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.function.Consumer;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Passes a running broker to the {@link Ottla} parameters of tests, lifecycle methods and constructors.
 *
 * <p>All tests of a JVM with the same attributes share one broker, which is reset before each test. Under parallel
 * execution, they run one at a time, alongside the tests of other brokers. A failed test reports the broker's
 * events. The annotation of a method or a nested class replaces that of the enclosing class.
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(OttlaExtension.class)
@LocksBroker
public @interface OttlaTest {
  /** The path of an ottla.yaml file. Attributes take precedence over it, unless they have their default values. */
  String project() default "";

  /** The topics to create at startup. */
  String[] topics() default {};

  /** The partition count of {@link #topics}. The default is the broker's {@code num.partitions}. */
  int partitions() default 0;

  /** The replication factor of {@link #topics}. The default is the broker's {@code default.replication.factor}. */
  int replicas() default 0;

  /** Starts a cluster of this size. Brokers that a test has killed, paused or isolated are brought back after it. */
  int brokers() default 0;

  /** Broker settings, as {@code name=value}. */
  String[] config() default {};

  /** The Kafka release that the broker behaves like towards clients, such as {@code "3.9"}. */
  String emulate() default "";

  /** With false, clients get the waits and transient errors of Kafka. Otherwise the project file or OTTLA_SHORTCUTS decides. */
  boolean shortcuts() default true;

  /** Encrypts all connections. */
  boolean tls() default false;

  /** Requires a SASL login as one of these users, each given as {@code name:password}. */
  String[] users() default {};

  /** Starts a test KDC with a principal for each of the {@link #users}. The client properties then use GSSAPI. */
  boolean kerberos() default false;

  /** Also accepts Amazon MSK's IAM logins, with each user as an access key ID and its secret. */
  boolean awsIam() default false;

  /** Starts a token endpoint for tests, and accepts its tokens. Each user is a client. */
  boolean oidc() default false;

  /** Enforces ACLs, with the first user as a super user. */
  boolean acl() default false;

  /** Classes with a constructor without parameters that set any other option, such as schemas or seed records. */
  Class<? extends Consumer<Ottla.Builder>>[] customizers() default {};

  /** Whether to reset the broker before each test, and to delete the topics that a test has created after it. */
  boolean reset() default true;

  /** Whether the reset also restores the subjects of the schema registry. */
  boolean resetSchemas() default false;

  /** The topics that are neither emptied nor deleted, such as those in which a running service stores its state. */
  String[] keepTopics() default {};
}
