package dev.ottla.spring;

import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

/**
 * Broker properties that were written for Spring's embedded broker, translated for Ottla.
 *
 * @param config the settings of every broker, without {@code listeners}
 * @param listeners the client listeners of a single broker, or one listener for each broker of a cluster
 * @param hasDefaultListener whether this is a single broker whose properties name no client listener
 */
record BrokerSettings(Map<String, String> config, List<Listener> listeners, boolean hasDefaultListener) {
  private static final String PLAINTEXT = "PLAINTEXT";
  private static final String ADVERTISED = "advertised.listeners";
  private static final String PROTOCOL_MAP = "listener.security.protocol.map";
  private static final String INTER_BROKER_LISTENER = "inter.broker.listener.name";

  /** The name of the client listener in Spring's KRaft broker, which properties can use without defining it. */
  private static final String EXTERNAL = "EXTERNAL";

  private static final String DEFAULT_PROTOCOL_MAP =
      "EXTERNAL:PLAINTEXT,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL";

  /** Ottla keeps its data in memory, and sets up its own controllers. */
  private static final Pattern STORAGE_AND_QUORUM =
      Pattern.compile(
          "log\\.dirs?|metadata\\.log\\.dir|zookeeper\\..*|process\\.roles"
              + "|controller\\.(listener\\.names|quorum\\.(voters|bootstrap\\.servers))");

  /** Translates the properties for as many brokers as there are ports. */
  static BrokerSettings of(Map<String, String> properties, int[] ports) {
    Map<String, String> config = new TreeMap<>();
    properties.forEach((name, value) -> config.put(name, value.strip()));
    List<String> controllers = elementsOf(config.getOrDefault("controller.listener.names", "CONTROLLER"));
    config.keySet().removeIf(STORAGE_AND_QUORUM.asMatchPredicate());

    List<Listener> advertised = takeClientListeners(config, ADVERTISED, controllers);
    List<Listener> listeners = takeClientListeners(config, "listeners", controllers);
    int legacyPort = takePort(config);
    boolean isDefault = listeners.isEmpty();
    if (isDefault) {
      boolean isExternal =
          config.getOrDefault(PROTOCOL_MAP, "").contains(EXTERNAL + ":")
              || EXTERNAL.equals(config.get(INTER_BROKER_LISTENER))
              || advertised.stream().anyMatch(listener -> listener.name().equals(EXTERNAL));
      int port = isAnyFixed(ports) ? ports[0] : legacyPort;
      listeners = List.of(new Listener(isExternal ? EXTERNAL : PLAINTEXT, EmbeddedKafkaBroker.LOOPBACK, port));
    }
    return ports.length == 1
        ? ofOneBroker(config, listeners, advertised, isDefault)
        : ofCluster(config, listeners, ports);
  }

  List<Integer> fixedPorts() {
    return listeners.stream().map(Listener::port).filter(port -> port != 0).toList();
  }

  BrokerSettings withFreePorts() {
    Map<String, String> rest = new TreeMap<>(config);
    rest.remove(ADVERTISED);
    List<Listener> free = listeners.stream().map(each -> new Listener(each.name(), each.host(), 0)).toList();
    return new BrokerSettings(rest, free, hasDefaultListener);
  }

  private static BrokerSettings ofOneBroker(
      Map<String, String> config, List<Listener> listeners, List<Listener> advertised, boolean isDefault) {
    // Existing tests name broker 0 in replica assignments and config resources.
    if (!config.containsKey("broker.id")) {
      config.putIfAbsent("node.id", "0");
    }
    if (listeners.stream().anyMatch(listener -> listener.name().equals(EXTERNAL))) {
      config.putIfAbsent(PROTOCOL_MAP, DEFAULT_PROTOCOL_MAP);
    }
    // An advertised port cannot lead to a port that is chosen at random.
    if (!advertised.isEmpty() && listeners.stream().anyMatch(listener -> listener.port() != 0)) {
      config.put(ADVERTISED, Listener.format(advertised));
    }
    // The first listener becomes the bootstrap address, and Spring's broker reports the one named PLAINTEXT.
    Comparator<Listener> plaintextFirst = Comparator.comparing(listener -> !listener.name().equals(PLAINTEXT));
    return new BrokerSettings(config, listeners.stream().sorted(plaintextFirst).toList(), isDefault);
  }

  private static BrokerSettings ofCluster(Map<String, String> config, List<Listener> listeners, int[] ports) {
    Listener given = listeners.get(0);
    List<String> protocols = elementsOf(config.getOrDefault(PROTOCOL_MAP, DEFAULT_PROTOCOL_MAP));
    if (listeners.size() > 1 || !protocols.contains(given.name() + ":" + PLAINTEXT)) {
      throw new IllegalArgumentException(
          "A cluster of "
              + ports.length
              + " brokers supports one plaintext listener, not "
              + Listener.format(listeners)
              + ". Use count = 1, or start a cluster with TLS or users from Ottla.builder().");
    }
    config.keySet().removeAll(List.of(PROTOCOL_MAP, INTER_BROKER_LISTENER, "node.id", "broker.id"));
    if (!isAnyFixed(ports) && given.port() == 0) {
      return new BrokerSettings(config, Collections.nCopies(ports.length, given), false);
    }
    List<Listener> perBroker =
        IntStream.range(0, ports.length)
            .mapToObj(i -> new Listener(PLAINTEXT, given.host(), isAnyFixed(ports) ? ports[i] : given.port() + i))
            .toList();
    return new BrokerSettings(config, perBroker, false);
  }

  private static List<Listener> takeClientListeners(
      Map<String, String> config, String setting, List<String> controllers) {
    String text = config.remove(setting);
    return Listener.parse(setting, text == null ? "" : text).stream()
        .filter(listener -> !controllers.contains(listener.name()))
        .toList();
  }

  /** Kafka 3 removed the setting {@code port}, but many tests still have it. */
  private static int takePort(Map<String, String> config) {
    String text = config.remove("port");
    if (text != null && !text.matches("\\d{1,5}")) {
      throw new IllegalArgumentException("The broker property port must be a port number, not \"" + text + "\".");
    }
    return text == null ? 0 : Integer.parseInt(text);
  }

  private static boolean isAnyFixed(int[] ports) {
    return Arrays.stream(ports).anyMatch(port -> port != 0);
  }

  private static List<String> elementsOf(String list) {
    return List.of(list.replaceAll("\\s", "").toUpperCase(Locale.ROOT).split(","));
  }
}
