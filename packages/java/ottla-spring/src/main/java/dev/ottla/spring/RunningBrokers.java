package dev.ottla.spring;

import dev.ottla.NewTopic;
import dev.ottla.Ottla;
import dev.ottla.OttlaException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

/** The process and the ports of a started {@link EmbeddedOttlaBroker}. */
final class RunningBrokers implements AutoCloseable {
  private static final String IPV6_LOOPBACK = "::1";
  private static final Pattern UNKNOWN_SETTING = Pattern.compile("Kafka has no setting '([^']+)'.*");

  /** The fixed ports of all instances that are running in this JVM. */
  private static final Set<Integer> FIXED_PORTS = ConcurrentHashMap.newKeySet();

  private final Ottla ottla;
  private final List<Integer> fixedPorts;
  private final List<PortForwarder> forwarders = new ArrayList<>();
  private final String[] addresses;

  private RunningBrokers(Ottla ottla, List<Integer> fixedPorts) {
    this.ottla = ottla;
    this.fixedPorts = fixedPorts;
    this.addresses = ottla.bootstrapServers().split(",");
    FIXED_PORTS.addAll(fixedPorts);
  }

  /** The project and the options may be null. */
  static RunningBrokers start(
      int count, BrokerSettings wanted, List<NewTopic> topics, Path project, Consumer<Ottla.Builder> options) {
    BrokerSettings settings = withoutTakenPorts(wanted);
    List<Integer> ports = settings.listeners().stream().map(Listener::port).toList();
    boolean isConsecutive =
        ports.get(0) != 0 && IntStream.range(0, count).allMatch(i -> ports.get(i) == ports.get(0) + i);

    Map<String, String> config = new TreeMap<>(settings.config());
    boolean hasOwnListeners = settings.listeners().size() > 1 || !"PLAINTEXT".equals(settings.listeners().get(0).name());
    // Ottla's defaults and options such as tls and host define the listener, unless the broker properties do.
    boolean optionsDefineListener = (options != null || settings.hasDefaultListener()) && !hasOwnListeners
        && List.of(EmbeddedKafkaBroker.LOOPBACK, "localhost").contains(settings.listeners().get(0).host());
    if (project != null && !hasOwnListeners) {
      // The file may describe a cluster or a secure listener, which the defaults of a single broker would contradict.
      config.remove("node.id", "0");
    } else if (count == 1 && !optionsDefineListener) {
      config.put("listeners", Listener.format(settings.listeners()));
    }
    Ottla ottla = launch(count, isConsecutive ? ports.get(0) : 0, config, topics, project, options);
    RunningBrokers running = new RunningBrokers(ottla, settings.fixedPorts());
    if (count > 1 && !isConsecutive) {
      running.forward(ports);
    } else if (settings.hasDefaultListener() && hasOwnListeners) {
      // Ottla takes the EXTERNAL listener for the user's choice, and so binds only 127.0.0.1.
      String address = running.addresses[0];
      running.forwardIpv6(Integer.parseInt(address.substring(address.lastIndexOf(':') + 1)), address);
    }
    return running;
  }

  Ottla ottla() {
    return ottla;
  }

  String bootstrapServers() {
    return String.join(",", addresses);
  }

  @Override
  public void close() {
    try {
      forwarders.forEach(PortForwarder::close);
      ottla.close();
    } finally {
      fixedPorts.forEach(FIXED_PORTS::remove);
    }
  }

  /** Spring's KRaft broker ignores fixed ports, so existing suites cache several contexts that name the same port. */
  private static BrokerSettings withoutTakenPorts(BrokerSettings settings) {
    List<Integer> taken = settings.fixedPorts().stream().filter(FIXED_PORTS::contains).toList();
    if (taken.isEmpty()) {
      return settings;
    }
    EmbeddedOttlaBroker.LOGGER.warn(
        "Ottla uses free ports, because the broker of another test still holds "
            + taken
            + ". If this test needs its fixed ports, add @DirtiesContext to the other test.");
    return settings.withFreePorts();
  }

  /** Kafka ignores unknown settings, whereas Ottla rejects them. Only the broker knows which names it has. */
  private static Ottla launch(int count, int firstPort, Map<String, String> config, List<NewTopic> topics, Path project,
      Consumer<Ottla.Builder> options) {
    while (true) {
      Ottla.Builder builder = Ottla.builder();
      if (count > 1) {
        builder.brokers(count);
      }
      if (!config.containsKey("listeners")) {
        builder.port(firstPort);
      }
      if (project != null) {
        builder.project(project);
      }
      config.forEach(builder::config);
      topics.forEach(builder::topic);
      if (options != null) {
        options.accept(builder);
      }
      try {
        return builder.start();
      } catch (OttlaException e) {
        Matcher unknown = UNKNOWN_SETTING.matcher(e.getMessage());
        if (!unknown.find() || config.remove(unknown.group(1)) == null) {
          throw e;
        }
        EmbeddedOttlaBroker.LOGGER.warn("Ottla ignores a broker property: " + unknown.group());
      }
    }
  }

  private void forward(List<Integer> ports) {
    try {
      for (int i = 0; i < ports.size(); i++) {
        if (ports.get(i) != 0) {
          forwarders.add(new PortForwarder(EmbeddedKafkaBroker.LOOPBACK, ports.get(i), addresses[i]));
          forwardIpv6(ports.get(i), addresses[i]);
          addresses[i] = EmbeddedKafkaBroker.LOOPBACK + ":" + ports.get(i);
        }
      }
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Many clients try ::1 first for localhost. The broker does not need that address, so the start goes on without it. */
  private void forwardIpv6(int port, String brokerAddress) {
    try {
      forwarders.add(new PortForwarder(IPV6_LOOPBACK, port, brokerAddress));
    } catch (UncheckedIOException e) {
      if (hasIpv6()) {
        EmbeddedOttlaBroker.LOGGER.warn(
            "Another program listens on [::1]:" + port + ", so clients of localhost may reach it instead of Ottla.");
      }
    }
  }

  /** Java throws the same exception for a port that is taken as for an address that the machine lacks. */
  private static boolean hasIpv6() {
    try (ServerSocket socket = new ServerSocket(0, 0, InetAddress.getByName(IPV6_LOOPBACK))) {
      return socket.isBound();
    } catch (IOException e) {
      return false;
    }
  }
}
