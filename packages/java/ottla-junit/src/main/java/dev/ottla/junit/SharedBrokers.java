package dev.ottla.junit;

import dev.ottla.NewTopic;
import dev.ottla.Ottla;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The brokers of this JVM, which stop when it ends. They are not in JUnit's root store, because a build tool may run
 * each class in a launcher session of its own.
 */
final class SharedBrokers {
  private static final Map<OttlaTest, Ottla> BROKERS = new HashMap<>();

  private SharedBrokers() {}

  /** Returns the broker for these options. One that a test has closed is replaced. */
  static synchronized Ottla get(OttlaTest options) {
    Ottla broker = BROKERS.get(options);
    if (broker == null || !broker.isRunning()) {
      broker = builderOf(options).start();
      BROKERS.put(options, broker);
    }
    return broker;
  }

  private static Ottla.Builder builderOf(OttlaTest options) {
    Ottla.Builder builder = Ottla.builder();
    if (!options.project().isEmpty()) {
      builder.project(Path.of(options.project()));
    }
    // An attribute's default must not override the project file.
    if (options.tls()) {
      builder.tls(true);
    }
    if (options.kerberos()) {
      builder.kerberos(true);
    }
    if (options.acl()) {
      builder.acl(true);
    }
    if (!options.emulate().isEmpty()) {
      builder.emulate(options.emulate());
    }
    if (options.brokers() != 0) {
      builder.brokers(options.brokers());
    }
    for (String name : options.topics()) {
      NewTopic topic = new NewTopic(name);
      if (options.partitions() != 0) {
        topic.partitions(options.partitions());
      }
      if (options.replicas() != 0) {
        topic.replicas(options.replicas());
      }
      builder.topic(topic);
    }
    for (String setting : options.config()) {
      String[] parts = split(setting, "=", "The config \"" + setting + "\" of @OttlaTest must be name=value.");
      builder.config(parts[0].strip(), parts[1].strip());
    }
    for (String user : options.users()) {
      String[] parts = split(user, ":", "Each of the users of @OttlaTest must be name:password.");
      builder.user(parts[0], parts[1]);
    }
    for (Class<? extends Consumer<Ottla.Builder>> customizer : options.customizers()) {
      ReflectionSupport.newInstance(customizer).accept(builder);
    }
    return builder;
  }

  private static String[] split(String text, String separator, String problem) {
    String[] parts = text.split(separator, 2);
    if (parts.length != 2) {
      throw new ExtensionConfigurationException(problem);
    }
    return parts;
  }
}
