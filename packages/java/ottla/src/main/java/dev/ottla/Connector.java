package dev.ottla;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;

/** Finds a broker that another process runs, and describes it as the ready line of a child process would. */
final class Connector {
  private static final String UNREACHABLE = "OTTLA_UNREACHABLE";
  private static final Pattern ADDRESS =
      Pattern.compile("(?i)(?:(https?)://)?((?:[\\w.-]+|\\[[\\da-f:.]+\\]):(\\d{1,5}))(?:/api/v1)?/?");

  private Connector() {}

  static Ottla connect(Map<String, String> environment) {
    String bootstrap = environment.getOrDefault("OTTLA_BOOTSTRAP", "");
    if (bootstrap.isEmpty()) {
      throw invalid("connect needs an address, such as \"localhost:9092\", outside of \"ottla run\".");
    }
    try {
      // A script may have pointed OTTLA_BOOTSTRAP to another broker than that of "ottla run".
      if (JsonParser.parse(environment.getOrDefault("OTTLA_BROKER_INFO", "{}")) instanceof Map<?, ?> info
          && bootstrap.equals(info.get("bootstrapServers"))) {
        BrokerProcess.Ready ready = JsonBinder.bind(info, BrokerProcess.Ready.class);
        Ottla ottla = new Ottla(null, ready, Map.of());
        ottla.info();
        return ottla;
      }
    } catch (IllegalArgumentException ignored) {
      // The variable is not JSON, so only the address is known.
    }
    return connect(bootstrap, new ConnectOptions());
  }

  static Ottla connect(String bootstrap, ConnectOptions options) {
    ClientSettings given = JsonBinder.bind(options.toJson(), ClientSettings.class);
    List<String> addresses = new ArrayList<>();
    boolean isTls = given.caCertificate() != null;
    boolean isPlain = false;
    for (String entry : bootstrap.split(",", -1)) {
      Matcher match = ADDRESS.matcher(entry.strip());
      if (!match.matches() || Integer.parseInt(match.group(3)) > 65_535) {
        // The entry is not quoted, because a URL may hold a password.
        throw invalid("An address must be host:port, or a URL such as \"http://localhost:9092\".");
      }
      addresses.add(match.group(2));
      isTls |= "https".equalsIgnoreCase(match.group(1));
      isPlain |= "http".equalsIgnoreCase(match.group(1));
    }
    if (isTls && isPlain) {
      throw invalid("An http URL cannot be combined with TLS. Use https for every address.");
    }
    StringBuilder failures = new StringBuilder();
    for (String address : addresses) {
      try {
        return open((isTls ? "https://" : "http://") + address, String.join(",", addresses), given);
      } catch (OttlaException e) {
        if (!UNREACHABLE.equals(e.code())) {
          throw e;
        }
        failures.append(e.getMessage()).append('\n');
      }
    }
    throw new OttlaException(UNREACHABLE, failures + "Check that Ottla runs there. For TLS, set ConnectOptions.ca.");
  }

  private static Ottla open(String url, String bootstrap, ClientSettings given) {
    String login = given.username() == null ? null
        : "Basic " + Base64.getEncoder().encodeToString((given.username() + ":" + given.password()).getBytes(UTF_8));
    String ca = given.caCertificate();
    ControlConnection http = new ControlConnection(url, login, ca == null ? null : trusting(ca), null);
    ControlApi api = new ControlApi(http);
    ServerInfo info = api.info();
    String mechanism = Stream.of("SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN")
        .filter(info.saslMechanisms()::contains).findFirst().orElse(null);
    ClientSettings client =
        new ClientSettings(info.securityProtocol(), mechanism, given.username(), given.password(), null, ca);
    BrokerProcess.Ready ready = new BrokerProcess.Ready(
        info.version(), bootstrap, url, url, null, info.clusterId(), brokersOf(api), null, url, client, null, null);
    return new Ottla(http, null, ready, Map.of());
  }

  private static List<BrokerAddress> brokersOf(ControlApi api) {
    try {
      return api.cluster().brokers().stream().filter(broker -> broker.host() != null).map(broker -> {
        String host = broker.host().contains(":") ? "[" + broker.host() + "]" : broker.host();
        return new BrokerAddress(broker.nodeId(), host + ":" + broker.port());
      }).toList();
    } catch (OttlaException e) {
      if ("OTTLA_NOT_AUTHORIZED".equals(e.code())) {
        return List.of();
      }
      throw e;
    }
  }

  private static SSLSocketFactory trusting(String pem) {
    try {
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (Certificate certificate : factory.generateCertificates(new ByteArrayInputStream(pem.getBytes(UTF_8)))) {
        store.setCertificateEntry("ca-" + store.size(), certificate);
      }
      TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(store);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, trust.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (GeneralSecurityException | IOException e) {
      throw invalid("ca must be the text of a PEM certificate, not its path: " + e.getMessage());
    }
  }

  private static OttlaException invalid(String message) {
    return new OttlaException("OTTLA_INVALID_ARGUMENT", message);
  }
}
