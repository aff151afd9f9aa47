package dev.ottla.junit;

import dev.ottla.NewTopic;
import dev.ottla.Ottla;
import dev.ottla.OttlaException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The broker of all tests in this JVM with equal options. It is not in JUnit's root store, because a build tool may run
 * each class in a launcher session of its own.
 */
final class SharedBroker {
  private static final int IDLE_MAX = 3;
  private static final Map<OttlaTest, SharedBroker> BROKERS = new HashMap<>();
  /** The brokers that no test uses, least recently used first. The lock of BROKERS guards it. */
  private static final Deque<SharedBroker> IDLE = new ArrayDeque<>();

  private final OttlaTest options;
  private volatile int leases;
  private Ottla broker;

  private SharedBroker(OttlaTest options) {
    this.options = options;
  }

  static SharedBroker retain(OttlaTest options) {
    synchronized (BROKERS) {
      SharedBroker shared = BROKERS.computeIfAbsent(options, SharedBroker::new);
      shared.leases++;
      IDLE.remove(shared);
      return shared;
    }
  }

  /** Starts the broker, also if a test has closed it or it was idle. */
  synchronized Ottla running() {
    if (broker == null || !broker.isRunning()) {
      broker = builderOf(options).start();
    }
    return broker;
  }

  void release() {
    SharedBroker oldest;
    synchronized (BROKERS) {
      leases--;
      // A later class may rely on the data that these options keep.
      if (leases == 0 && options.reset() && options.keepTopics().length == 0) {
        IDLE.addLast(this);
      }
      oldest = IDLE.size() > IDLE_MAX ? IDLE.removeFirst() : null;
    }
    if (oldest != null) {
      oldest.stopIfUnused();
    }
  }

  private synchronized void stopIfUnused() {
    try {
      // A connected client may belong to an application that several classes share.
      if (leases == 0 && broker != null && broker.clients().isEmpty()) {
        broker.close();
      }
    } catch (OttlaException e) {
      broker.close();
    }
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
    if (options.awsIam()) {
      builder.awsIam(true);
    }
    if (options.oidc()) {
      builder.oidc(true);
    }
    if (options.acl()) {
      builder.acl(true);
    }
    if (!options.shortcuts()) {
      builder.shortcuts(false);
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
